namespace Walrus.Cli.Backup;

/// <summary>Reads and verifies portable segment files.</summary>
internal static class SegmentFile
{
    /// <summary>Identifies a file from its header and trailer. Returns null if either is corrupt.</summary>
    public static (int Partition, BackupRun Run)? TryLook(string path)
    {
        try
        {
            using var file = File.OpenHandle(path);
            return Look(file) is var (segment, trailer)
                ? (segment.Partition.Value,
                    new BackupRun(segment.Segment.Value, segment.Epoch.Value, segment.First.Value, trailer.End.Value, trailer.FileBytes))
                : null;
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>
    /// Yields verified batches, each valid until the next iteration. The whole file is verified only when the enumeration ends.
    /// </summary>
    /// <exception cref="BackupException">The file is missing, is not the one that the backup names, or is corrupt.</exception>
    public static IEnumerable<ReadOnlyMemory<byte>> Read(string path, PortableSegment expected, BackupRun run)
    {
        using var file = Open(path);
        if (RandomAccess.GetLength(file) is var length && length != run.Bytes)
        {
            throw Damaged(path, $"the file has {length} bytes instead of {run.Bytes}");
        }

        if (Look(file) is not var (segment, trailer) || segment != expected || trailer.End.Value != run.End)
        {
            throw Damaged(path, "the file's header or trailer is invalid");
        }

        var builder = new PortableSegmentBuilder(segment);
        var bytes = new byte[Limits.SegmentPieceBytesMax];
        long at = PortableSegment.HeaderBytes;
        var end = at + trailer.BatchBytes;
        while (at < end)
        {
            var head = bytes.AsSpan(0, PortableBatch.HeaderBytes);
            if (RandomAccess.Read(file, head, at) < head.Length || !PortableBatch.TryMeasure(head, out var batch) || at + batch.Bytes > end)
            {
                throw Damaged(path, $"the file has no valid record batch at byte {at}");
            }

            if (bytes.Length < batch.Bytes)
            {
                bytes = new byte[batch.Bytes];
            }

            ReadFully(file, bytes.AsSpan(0, batch.Bytes), at, path);
            if (!builder.TryAdd(bytes.AsSpan(0, batch.Bytes)))
            {
                throw Damaged(path, $"the batch at byte {at} does not match its checksum");
            }

            yield return bytes.AsMemory(0, batch.Bytes);
            at += batch.Bytes;
        }

        var tail = new byte[length - end];
        ReadFully(file, tail, end, path);
        if (!tail.AsSpan().SequenceEqual(builder.Complete()))
        {
            throw Damaged(path, "the file's checksums do not match");
        }
    }

    private static Microsoft.Win32.SafeHandles.SafeFileHandle Open(string path)
    {
        try
        {
            return File.OpenHandle(path);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            throw Damaged(path, "it is missing");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Damaged(path, exception.Message.ReplaceLineEndings(" "));
        }
    }

    private static (PortableSegment Segment, PortableSegmentTrailer Trailer)? Look(Microsoft.Win32.SafeHandles.SafeFileHandle file)
    {
        var length = RandomAccess.GetLength(file);
        Span<byte> header = stackalloc byte[PortableSegment.HeaderBytes];
        Span<byte> end = stackalloc byte[PortableSegmentTrailer.Bytes];
        return length >= header.Length + end.Length
            && RandomAccess.Read(file, header, 0) == header.Length && RandomAccess.Read(file, end, length - end.Length) == end.Length
            && PortableSegment.TryRead(header, out var segment) && PortableSegmentTrailer.TryRead(end, length, out var trailer)
            ? (segment, trailer)
            : null;
    }

    private static void ReadFully(Microsoft.Win32.SafeHandles.SafeFileHandle file, Span<byte> bytes, long at, string path)
    {
        while (!bytes.IsEmpty)
        {
            var read = RandomAccess.Read(file, bytes, at);
            if (read == 0)
            {
                throw Damaged(path, "it ends too early");
            }

            bytes = bytes[read..];
            at += read;
        }
    }

    private static BackupException Damaged(string path, string why) => new($"{path} is corrupt: {why}");
}
