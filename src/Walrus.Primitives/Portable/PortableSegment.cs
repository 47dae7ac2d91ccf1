using System.Buffers.Binary;
using System.Globalization;

namespace Walrus;

/// <summary>
/// The header of a portable segment: the self-contained file in which a backup stores a range of a segment's offsets. The header is the
/// same on every replica, even if the replicas divide the entries into different batches.
/// </summary>
/// <param name="Topic">The globally unique topic id.</param>
/// <param name="Partition">The partition.</param>
/// <param name="Segment">The segment.</param>
/// <param name="Epoch">The segment epoch. Within an epoch, an offset always identifies the same entry.</param>
/// <param name="First">The first offset. The first batch may start earlier.</param>
public readonly record struct PortableSegment(
    Guid Topic, PartitionNumber Partition, SegmentNumber Segment, SegmentEpoch Epoch, Offset First)
{
    /// <summary>Maximum size of a fetch between nodes. A single larger batch is still returned.</summary>
    internal const int PieceBytesMax = 1024 * 1024;

    /// <summary>The size of the header, which is at the start of the file.</summary>
    public const int HeaderBytes = 64;

    private const int ChecksumAt = HeaderBytes - sizeof(uint);

    /// <summary>The magic, version 1 and three reserved bytes.</summary>
    private static ReadOnlySpan<byte> Beginning => "WSEG\u0001\0\0\0"u8;

    /// <summary>
    /// Returns the name, relative to the topic's directory, of the file that holds this segment's entries up to <paramref name="end"/>.
    /// </summary>
    public string FileName(Offset end) =>
        string.Create(CultureInfo.InvariantCulture, $"{Partition}-{Segment}.{Epoch}-{First}-{end}.segment");

    /// <summary>Writes the header.</summary>
    /// <param name="into">The destination, at least <see cref="HeaderBytes"/> long.</param>
    public void Write(Span<byte> into)
    {
        into[..HeaderBytes].Clear();
        SpanWriter writer = new(into);
        writer.Bytes(Beginning);
        writer.Guid(Topic);
        writer.Int32(Partition.Value);
        writer.Int32(Segment.Value);
        writer.Int64(Epoch.Value);
        writer.Int64(First.Value);
        BinaryPrimitives.WriteUInt32LittleEndian(into[ChecksumAt..], Crc32C.Compute(into[..ChecksumAt]));
    }

    /// <summary>Parses a header. Returns false if it is corrupt or has an unsupported version.</summary>
    public static bool TryRead(ReadOnlySpan<byte> header, out PortableSegment segment)
    {
        segment = default;
        if (header.Length < HeaderBytes || !header.StartsWith(Beginning)
            || BinaryPrimitives.ReadUInt32LittleEndian(header[ChecksumAt..]) != Crc32C.Compute(header[..ChecksumAt]))
        {
            return false;
        }

        SpanReader reader = new(header[Beginning.Length..]);
        Guid topic = reader.Guid();
        int partition = reader.Int32();
        int number = reader.Int32();
        long epoch = reader.Int64();
        long first = reader.Int64();
        if (partition is < 0 or >= PartitionNumber.PartitionsMax
            || number is < 1 or > SegmentNumber.ValueMax
            || epoch is < 0 or > Offset.NumberMax
            || first is < 0 or > Offset.NumberMax)
        {
            return false;
        }

        segment = new PortableSegment(
            topic, new PartitionNumber(partition), new SegmentNumber(number), new SegmentEpoch(epoch), new Offset(first));
        return true;
    }
}
