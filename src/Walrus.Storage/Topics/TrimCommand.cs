using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics;

/// <summary>
/// Gives up a partition's entries below an offset. Always flushed, and seen by readers only then: what was gone never comes back after a
/// crash, and nothing is freed on disk before it is gone for good.
/// </summary>
/// <param name="log">The partition.</param>
/// <param name="start">The new start.</param>
/// <param name="context">The engine's.</param>
/// <param name="of">
/// The cuts that the start was chosen behind; when there were more by its turn, nothing is given up: other entries lie there. Null for a caller's own choice.
/// </param>
internal sealed class TrimCommand(PartitionLog log, Offset start, EngineContext context, CutHistory? of = null) : JournalCommand<Offset>
{
    /// <inheritdoc/>
    public override bool FreesSpace => true;

    /// <inheritdoc/>
    protected override Offset Outcome => log.Start;

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        PartitionIndex index = log.Index;
        if (index.IsDeleted)
        {
            return Refuse(new TopicDeletedException(log.Topic));
        }

        if (start <= index.RecordedStart || (of is not null && !ReferenceEquals(of, index.Layout.Cuts)))
        {
            return true;
        }

        if (start > index.Next)
        {
            // It was within the end when it was asked for, and was cut since.
            return Refuse(new OffsetOutOfRangeException(log.Topic, start, index.RecordedStart, index.Next));
        }

        if (TryAppend(writer, RecordKind.Trimmed, log.Id, new TrimmedBody(start)))
        {
            index.RecordedStart = start;
            context.Catalog.ReturnCheckpointRoom(log.Chain.TrimTo(start) * CheckpointSize.OfSegment);
        }

        return IsWritten;
    }

    /// <inheritdoc/>
    protected override void AfterCommit()
    {
        log.Index.TrimTo(start);
        context.AfterHistoryChanged?.Invoke();
        context.Events.Watched?.Raise(new EngineEvent.Trimmed(log.Topic, log.Number, start));
    }
}
