using System.Buffers.Binary;
using System.Globalization;

namespace Walrus;

/// <summary>
/// Identifies the entries of a portable segment: one segment of a partition, or a range of it. It does not depend on the bytes, because copies on two nodes may
/// group their entries into different batches.
/// </summary>
/// <param name="Topic">The topic's id among those of all clusters.</param>
/// <param name="Partition">The partition.</param>
/// <param name="Segment">The segment.</param>
/// <param name="Epoch">How often the right to write the segment had changed hands: with the same epoch an offset means the same entry.</param>
/// <param name="First">The first offset; the first batch may begin before it.</param>
public readonly record struct PortableSegment(Guid Topic, PartitionNumber Partition, SegmentNumber Segment, SegmentEpoch Epoch, Offset First)
{
    /// <summary>Bytes of the header, which come first in the file.</summary>
    public const int HeaderBytes = 64;

    private const int TopicAt = 8;
    private const int PartitionAt = 24;
    private const int SegmentAt = 28;
    private const int EpochAt = 32;
    private const int FirstAt = 40;
    private const int ChecksumAt = HeaderBytes - sizeof(uint);

    private static ReadOnlySpan<byte> Magic => "WSEG"u8;

    private static ReadOnlySpan<byte> VersionAndReserved => [1, 0, 0, 0];

    /// <summary>The name of the file with the entries up to <paramref name="end"/>, in a folder of the topic's own.</summary>
    public string FileName(Offset end) => string.Create(CultureInfo.InvariantCulture, $"{Partition}-{Segment}.{Epoch}-{First}-{end}.segment");

    /// <summary>Writes the header.</summary>
    /// <param name="into">At least <see cref="HeaderBytes"/>.</param>
    public void Write(Span<byte> into)
    {
        into = into[..HeaderBytes];
        into.Clear();
        Magic.CopyTo(into);
        VersionAndReserved.CopyTo(into[Magic.Length..]);
        _ = Topic.TryWriteBytes(into[TopicAt..], bigEndian: true, out _);
        BinaryPrimitives.WriteInt32LittleEndian(into[PartitionAt..], Partition.Value);
        BinaryPrimitives.WriteInt32LittleEndian(into[SegmentAt..], Segment.Value);
        BinaryPrimitives.WriteInt64LittleEndian(into[EpochAt..], Epoch.Value);
        BinaryPrimitives.WriteInt64LittleEndian(into[FirstAt..], First.Value);
        BinaryPrimitives.WriteUInt32LittleEndian(into[ChecksumAt..], Crc32C.Compute(into[..ChecksumAt]));
    }

    /// <summary>Reads a header; false for bytes that are none of this version, or damaged.</summary>
    public static bool TryRead(ReadOnlySpan<byte> header, out PortableSegment segment)
    {
        segment = default;
        if (header.Length < HeaderBytes || !header.StartsWith(Magic) || !header[Magic.Length..].StartsWith(VersionAndReserved)
            || BinaryPrimitives.ReadUInt32LittleEndian(header[ChecksumAt..]) != Crc32C.Compute(header[..ChecksumAt]))
        {
            return false;
        }

        int partition = BinaryPrimitives.ReadInt32LittleEndian(header[PartitionAt..]);
        int number = BinaryPrimitives.ReadInt32LittleEndian(header[SegmentAt..]);
        long epoch = BinaryPrimitives.ReadInt64LittleEndian(header[EpochAt..]);
        long first = BinaryPrimitives.ReadInt64LittleEndian(header[FirstAt..]);
        if (partition is < 0 or >= Limits.TopicPartitionsMax || number is < 1 or > Limits.SegmentNumberMax || epoch is < 0 or > Limits.MetadataNumberMax || first is < 0 or > Limits.MetadataNumberMax)
        {
            return false;
        }

        segment = new PortableSegment(new Guid(header.Slice(TopicAt, 16), bigEndian: true), new PartitionNumber(partition), new SegmentNumber(number), new SegmentEpoch(epoch), new Offset(first));
        return true;
    }
}
