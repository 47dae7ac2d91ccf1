using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>
/// Iterates over one partition's records in a pack file, from byte position <paramref name="start"/>. Verifies each record's frame, batch,
/// partition, offset order and padding.
/// </summary>
internal struct PackRunWalk(string path, PackHeader pack, PackRun run, long start)
{
    /// <summary>The bytes needed to verify a frame header and trust its length.</summary>
    public const int PeekBytes = RecordFrame.Bytes + BatchHeader.PrefixBytes;

    private long _position = start;
    private Offset _next = run.First;
    private bool _isNextKnown = start == run.Position;

    /// <summary>Verifies the current frame header and returns the padded record size.</summary>
    public readonly int PeekPaddedBytes(ReadOnlySpan<byte> from) => Peek(from).PaddedBytes;

    /// <summary>Verifies the next record and advances. Returns false if <paramref name="from"/> holds only part of it.</summary>
    /// <exception cref="StoreCorruptException">The record is corrupt.</exception>
    public bool TryStep(ReadOnlySpan<byte> from, out int recordBytes)
    {
        recordBytes = 0;
        bool reachesEnd = run.End - _position == from.Length;
        if (from.Length < PeekBytes && !reachesEnd)
        {
            return false;
        }

        FrameHeader frame = Peek(from);
        if (frame.PaddedBytes > from.Length)
        {
            return false;
        }

        ReadOnlySpan<byte> batch = from[RecordFrame.Bytes..frame.Length];
        BatchFault fault = BatchCheck.VerifyHeader(batch, out BatchHeader header);
        if (fault != BatchFault.None)
        {
            throw Corrupt($"a batch of partition {run.Partition} is corrupt ({fault})");
        }

        if (from[frame.Length..frame.PaddedBytes].ContainsAnyExcept((byte)0))
        {
            throw Corrupt("the pack file has corrupt padding: the padding after a batch is not zero");
        }

        bool isLast = _position + frame.PaddedBytes == run.End;
        if (header.BaseOffset < _next
            || (isLast ? header.NextOffset != run.Next : header.NextOffset >= run.Next))
        {
            throw Corrupt($"the batch with offsets {header.BaseOffset} to {header.LastOffset} is out of order");
        }

        recordBytes = frame.PaddedBytes;
        _position += recordBytes;
        _next = header.NextOffset;
        _isNextKnown = true;
        return true;
    }

    /// <summary>Moves to the file position of this partition's next batch, skipping unrelated records in between.</summary>
    public void SkipToPosition(long position) => _position = position;

    private readonly FrameHeader Peek(ReadOnlySpan<byte> from)
    {
        FrameCheck check =
            RecordFrame.TryPeek(from, pack.Source, pack.SaltAt(_position), RecordFrame.RecordBytesMax, out FrameHeader frame);
        if (check != FrameCheck.Good)
        {
            throw Corrupt($"a frame header of partition {run.Partition} is corrupt ({check})");
        }

        if (frame.Kind != RecordKind.Batch || frame.Partition != run.Partition || frame.PaddedBytes > run.End - _position)
        {
            throw Corrupt($"unexpected {frame.Kind} record (partition {frame.Partition}, {frame.Length} bytes)");
        }

        return frame;
    }

    private readonly StoreCorruptException Corrupt(string reason) => new(path, _position, reason, topic: null, _isNextKnown ? _next : null);
}
