using Walrus.Storage.Journal;
using Walrus.Storage.Topics;

namespace Walrus.Storage;

/// <content>Synchronous seal and trim.</content>
public sealed partial class PartitionLog
{
    /// <summary>The synchronous version of <see cref="SealSegmentAsync"/>.</summary>
    /// <exception cref="StorageException">The topic was deleted, or the engine has failed or is closed.</exception>
    internal SegmentSpan SealSegment(SegmentNumber expected) => Run(new SealSegmentCommand(this, expected, _context));

    /// <summary>The synchronous version of <see cref="TrimAsync"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="start"/> is beyond the end.</exception>
    /// <exception cref="StorageException">The topic was deleted, or the engine has failed or is closed.</exception>
    public Offset Trim(Offset start) => Run(NewTrim(start));

    /// <summary>
    /// Advances the log start offset to <paramref name="start"/>. Does nothing if the log's end was truncated since the caller read
    /// <paramref name="cuts"/>, because the offsets may now belong to new entries.
    /// </summary>
    internal void Trim(Offset start, TruncationHistory cuts) => _ = Run(new TrimCommand(this, start, _context, cuts));

    private T Run<T>(JournalCommand<T> command)
    {
        ThrowIfNotWritable();
        return _context.Committer.Run(command);
    }

    private TrimCommand NewTrim(Offset start)
    {
        ThrowIfNotWritable();
        Offset end = End;
        return start <= end
            ? new TrimCommand(this, start, _context)
            : throw new ArgumentOutOfRangeException(nameof(start), start, $"Cannot trim beyond the partition's end offset {end}.");
    }
}
