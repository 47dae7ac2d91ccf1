using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics;

/// <summary>
/// Advances the log start offset. Takes effect only after the flush, so trimmed entries never reappear. If <paramref name="of"/> is given,
/// does nothing if the log was truncated after that snapshot.
/// </summary>
internal sealed class TrimCommand(PartitionLog log, Offset start, EngineContext context, TruncationHistory? of = null)
    : JournalCommand<Offset>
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
            return Reject(new TopicDeletedException(log.Topic));
        }

        if (start <= index.RecordedStart || (of is not null && !ReferenceEquals(of, index.Layout.Cuts)))
        {
            return true;
        }

        if (start > index.Next)
        {
            // The log was truncated after this trim was requested.
            return Reject(new OffsetOutOfRangeException(log.Topic, start, index.RecordedStart, index.Next));
        }

        if (TryAppend(writer, RecordKind.Trimmed, log.Id, new TrimmedBody(start)))
        {
            index.RecordedStart = start;
            context.Catalog.ReleaseCheckpointSpace(log.SegmentList.TrimTo(start) * CheckpointSize.OfSegment);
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
