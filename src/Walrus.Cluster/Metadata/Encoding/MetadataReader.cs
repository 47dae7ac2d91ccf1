using System.Collections.Immutable;
using System.Text;
using System.Text.Unicode;

namespace Walrus.Cluster;

/// <summary>
/// Reads what <see cref="MetadataWriter"/> writes. Never throws and never allocates more than the bytes that are there: the first thing that cannot be
/// sets <see cref="IsBroken"/>, and from then on everything reads as zero.
/// </summary>
internal ref struct MetadataReader(ReadOnlySpan<byte> bytes)
{
    private const int NumberBitsMax = 63;

    private SpanReader _from = new(bytes);

    /// <summary>Reads one item of a list.</summary>
    public delegate T ItemReader<out T>(ref MetadataReader from);

    /// <summary>True once something could not be read, or a caller found a value that cannot be.</summary>
    public readonly bool IsBroken => _from.IsFailed;

    /// <summary>True when everything was read and nothing was wrong.</summary>
    public readonly bool IsAtEnd => _from.IsComplete;

    /// <summary>The caller found something that cannot be.</summary>
    public void Break() => _from.Fail();

    /// <summary>Breaks the reader unless what was read <paramref name="isSound"/>.</summary>
    public void Require(bool isSound) => _ = _from.Checked(isSound, isSound);

    /// <summary><paramref name="value"/> as it is; breaks the reader unless it <paramref name="isSound"/>.</summary>
    public T Checked<T>(T value, bool isSound)
    {
        Require(isSound);
        return value;
    }

    public byte Byte() => _from.Byte();

    /// <summary>A byte up to <paramref name="max"/>.</summary>
    public byte Byte(byte max)
    {
        byte value = Byte();
        return _from.Checked(value, value <= max);
    }

    public bool Flag() => Byte(1) == 1;

    /// <summary>0 to <see cref="Limits.MetadataNumberMax"/>, in its shortest form.</summary>
    public long Number()
    {
        long value = 0;
        for (int shift = 0; shift < NumberBitsMax; shift += 7)
        {
            byte next = Byte();
            value |= (long)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return _from.Checked(value, !IsBroken && value <= Limits.MetadataNumberMax && (next > 0 || shift == 0));
            }
        }

        Break();
        return 0;
    }

    /// <summary>See <see cref="MetadataWriter.Signed"/>.</summary>
    public long Signed()
    {
        long value = Number();
        return (value >> 1) ^ -(value & 1);
    }

    /// <summary>A number up to <paramref name="max"/>.</summary>
    public int Number(int max)
    {
        long value = Number();
        return (int)_from.Checked(value, value <= max);
    }

    /// <summary>How many items follow, each of at least one byte: more than there are bytes cannot be.</summary>
    public int Count(int max)
    {
        int value = Number(max);
        return _from.Checked(value, value <= _from.Remaining);
    }

    /// <summary>A count of up to <paramref name="max"/>, and as many items.</summary>
    public ImmutableArray<T> List<T>(int max, ItemReader<T> read) => Items(Count(max), read);

    /// <summary>So many items; fewer when the reader breaks.</summary>
    public ImmutableArray<T> Items<T>(int count, ItemReader<T> read)
    {
        ImmutableArray<T>.Builder items = ImmutableArray.CreateBuilder<T>(count);
        while (items.Count < count && !IsBroken)
        {
            items.Add(read(ref this));
        }

        return items.DrainToImmutable();
    }

    public Guid Guid() => _from.Guid();

    /// <summary>Any bytes, up to <paramref name="bytesMax"/> of them.</summary>
    public ReadOnlySpan<byte> Blob(int bytesMax) => _from.Bytes(Count(bytesMax));

    /// <summary>What may be the name of a topic or a cursor: UTF-8 of up to <see cref="Limits.NameCharsMax"/> bytes.</summary>
    public string Name()
    {
        ReadOnlySpan<byte> name = Blob(Limits.NameCharsMax);
        Require(Utf8.IsValid(name));
        return IsBroken ? "" : Encoding.UTF8.GetString(name);
    }

    /// <summary>ASCII of up to <paramref name="charsMax"/> characters.</summary>
    public string Text(int charsMax)
    {
        ReadOnlySpan<byte> text = Blob(charsMax);
        Require(Ascii.IsValid(text));
        return IsBroken ? "" : Encoding.ASCII.GetString(text);
    }
}
