using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics;

/// <summary>
/// Seals the open segment. The end offset is read when the seal record is written, so the segment contains exactly the appends that precede
/// that record in the journal.
/// </summary>
internal sealed class SealSegmentCommand(PartitionLog log, SegmentNumber expected, EngineContext context) : JournalCommand<SegmentSpan>
{
    private Offset _end;

    /// <inheritdoc/>
    public override bool NeedsFlush => context.FlushesEach;

    /// <inheritdoc/>
    protected override SegmentSpan Outcome => log.SegmentList.Open;

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        if (log.Index.IsDeleted)
        {
            return Reject(new TopicDeletedException(log.Topic));
        }

        SegmentSpan open = log.SegmentList.Open;
        _end = log.Index.Next;
        if (open.Number != expected || _end == open.Base)
        {
            return true;
        }

        var body = new SegmentSealedBody(expected, _end);
        if (!TryReserve(writer, body.Bytes))
        {
            return false;
        }

        if (!context.Catalog.TryReserveCheckpointSpace(CheckpointSize.OfSegment))
        {
            return Reject(new TooManyTopicsException(log.Topic));
        }

        _ = TryAppend(writer, RecordKind.SegmentSealed, log.Id, body);
        log.SegmentList.Seal(_end);
        return true;
    }

    /// <inheritdoc/>
    protected override void AfterCommit() =>
        context.Events.Watched?.Raise(new EngineEvent.SegmentSealed(log.Topic, log.Number, expected, _end));
}
