using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>What a copy of a segment holds, as retention asks.</summary>
/// <param name="End">After the last entry that readers may see there.</param>
/// <param name="Bytes">What the copy takes, about.</param>
/// <param name="Within">From where on it has at least the bytes that were asked for.</param>
/// <param name="Ages">How long that node has had its entries, in the order of offsets.</param>
public sealed record CopyAges(Offset End, long Bytes, Offset Within, ImmutableArray<StoredAge> Ages)
{
    private const long MillisecondsMax = 1L << 48;
    private const int AgeBytes = sizeof(long) + sizeof(long);

    private const int FixedBytes =
        SegmentWire.HeaderBytes +
        sizeof(long) + // end
        sizeof(long) + // bytes
        sizeof(long) + // within
        sizeof(int); // ages

    /// <summary>From which offset on entries are there for less than <paramref name="age"/>; the end when none is.</summary>
    public Offset FindYounger(TimeSpan age) => FirstWithin(age) is { } stored ? Offset.Min(stored.From, End) : End;

    /// <summary>How long until the next entry is as old as that; null when there is none.</summary>
    public TimeSpan? Until(TimeSpan age) => age - FirstWithin(age)?.Age;

    /// <summary>The answer of a node; null when it has no copy that is whole as far as it should be.</summary>
    internal static byte[] Encode(CopyAges? ages)
    {
        SpanWriter writer = SegmentWire.Begin(ages is null ? (byte)0 : (byte)1, FixedBytes + ((ages?.Ages.Length ?? 0) * AgeBytes), out byte[] bytes);
        writer.Int64(ages?.End.Value ?? 0);
        writer.Int64(ages?.Bytes ?? 0);
        writer.Int64(ages?.Within.Value ?? 0);
        writer.Int32(ages?.Ages.Length ?? 0);
        foreach (StoredAge stored in ages?.Ages ?? [])
        {
            writer.Int64(stored.From.Value);
            writer.Int64(stored.Age.Ticks / TimeSpan.TicksPerMillisecond);
        }

        return bytes;
    }

    /// <summary>Null when the bytes are no such answer, or there is no copy.</summary>
    internal static CopyAges? TryDecode(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, 1, out byte code);
        bool isThere = code == 1;
        Offset end = reader.Offset();
        long length = reader.Number();
        Offset within = reader.Offset();
        int count = reader.Int32(Limits.StoredSpansMax + 1);
        ImmutableArray<StoredAge>.Builder all = ImmutableArray.CreateBuilder<StoredAge>();
        while (all.Count < count && !reader.IsFailed)
        {
            all.Add(new StoredAge(reader.Offset(), TimeSpan.FromMilliseconds(reader.Natural(MillisecondsMax))));
        }

        return reader.IsComplete && isThere ? new CopyAges(end, length, within, all.ToImmutable()) : null;
    }

    private StoredAge? FirstWithin(TimeSpan age) => Ages.Where(stored => stored.Age <= age).Cast<StoredAge?>().FirstOrDefault();
}
