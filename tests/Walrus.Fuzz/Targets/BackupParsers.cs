using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Walrus.Backup;
using Walrus.ObjectStorage;
using Walrus.Protocol;

namespace Walrus.Fuzz;

/// <summary>The files of backups and of tiered storage.</summary>
internal static class BackupParsers
{
    private const int ManifestChecksumBytes = 9;

    private static readonly SegmentKey Key = new(Guid.Empty, default, new SegmentNumber(1), Generation: 1, Id: 1);

    public static Parser[] All =>
    [
        new("backup-manifest", ReadManifest, static () => Golden(".json").Select(static file => file[..^ManifestChecksumBytes])),
        new("backup-segment", ReadSegment, static () => Golden(".segment").Where(static file => file.AsSpan().StartsWith("WSEG"u8))),
        new("tier-index", ReadIndex, static () => Golden(".segment").Where(static file => !file.AsSpan().StartsWith("WSEG"u8))
            .Select(static file => file[^SegmentIndex.BytesOf(chunks: 1)..])),
        Parser.OfText("tier-key", static text => SegmentKey.TryParse(text) is not null, static () => [Key.ToString()]),
    ];

    private static IEnumerable<byte[]> Golden(string extension) =>
        GoldenFiles.Files.Where(file => file.Name.EndsWith(extension, StringComparison.Ordinal)).Select(static file => file.Bytes);

    private static bool ReadManifest(byte[] json)
    {
        byte[] checksum = Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"\n{Crc32C.Compute(json):x8}"));
        if (ManifestFile.TryDecode([.. json, .. checksum], out _) is not { } manifest)
        {
            return false;
        }

        // The first step of every command that reads a backup.
        foreach ((BackupTopic topic, BackupPartition partition, BackupRun run) in manifest.Files)
        {
            _ = BackupStore.KeyOf(topic, partition, run);
        }

        return true;
    }

    /// <summary>Follows <see cref="SegmentFile"/> and a restore, with the checksums repaired on the way.</summary>
    private static bool ReadSegment(byte[] file)
    {
        if (file.Length < PortableSegment.HeaderBytes + PortableSegmentTrailer.Bytes)
        {
            return false;
        }

        Span<byte> trailerBytes = file.AsSpan(^PortableSegmentTrailer.Bytes);
        Checksums.SealLast(file.AsSpan(0, PortableSegment.HeaderBytes));
        Checksums.SealLast(trailerBytes);
        if (!PortableSegment.TryRead(file, out PortableSegment segment)
            || !PortableSegmentTrailer.TryRead(trailerBytes, file.Length, out PortableSegmentTrailer trailer))
        {
            return false;
        }

        PortableSegmentBuilder builder = new(segment);
        ProducerStamp producer = new(new ProducerId(1), default, default);
        BatchRegrouper regrouper = new(segment.First.Value, trailer.End.Value, producer, batchBytes: 256);
        Memory<byte> rest = file.AsMemory(PortableSegment.HeaderBytes, (int)trailer.BatchBytes);
        while (PortableBatch.TryMeasure(rest.Span, out PortableBatch measured) && measured.Bytes <= rest.Length)
        {
            Memory<byte> batch = rest[..measured.Bytes];
            Checksums.SealBatch(batch.Span);
            if (!builder.TryAdd(batch.Span) || RecordBatchReader.TryRead(batch) is null)
            {
                return false;
            }

            regrouper.Add(batch.Span);
            rest = rest[batch.Length..];
        }

        _ = builder.Complete();
        regrouper.Finish();
        return rest.IsEmpty;
    }

    private static bool ReadIndex(byte[] tail)
    {
        const int KeyChecksumAt = 56;
        if (tail.Length < SegmentIndex.TrailerBytes)
        {
            return false;
        }

        Span<byte> trailer = tail.AsSpan(^SegmentIndex.TrailerBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(trailer, Crc32C.Compute(tail.AsSpan(..^SegmentIndex.TrailerBytes)));
        BinaryPrimitives.WriteUInt32LittleEndian(trailer[KeyChecksumAt..], Crc32C.Compute(Encoding.ASCII.GetBytes(Key.ToString())));
        Checksums.SealLast(trailer);
        _ = SegmentIndex.TryReadChunks(Key, tail, length: 512);
        return SegmentIndex.TryReadSummary(Key, tail) is not null;
    }
}
