using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics;

/// <summary>Durably creates a topic, or returns the existing topic.</summary>
internal sealed class CreateTopicCommand(TopicName name, int partitions, Offset start, EngineContext context, bool isEssential = false)
    : JournalCommand<Topic>
{
    private Topic? _topic;

    /// <inheritdoc/>
    protected override Topic Outcome => _topic!;

    /// <inheritdoc/>
    public override void Complete(Durability reached)
    {
        if (_topic is { } topic)
        {
            topic.IsDurable = true;
            if (IsWritten)
            {
                context.Events.Watched?.Raise(new EngineEvent.TopicCreated(name, topic.Partitions.Count));
            }
        }

        base.Complete(reached);
    }

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        if (context.Catalog.Find(name) is { } existing)
        {
            _topic = existing;
            return true;
        }

        var body = new TopicCreatedBody(name, context.Catalog.NextPartition, partitions, start);
        if (!TryReserve(writer, body.Bytes))
        {
            return false;
        }

        if (!context.Catalog.TryReserveCheckpointSpace(CheckpointSize.OfTopic(name, partitions), isEssential))
        {
            return Reject(new TooManyTopicsException(name));
        }

        _ = TryAppend(writer, RecordKind.TopicCreated, default, body);
        context.Catalog.TakePartitions(partitions);
        _topic = new Topic(name, [.. Enumerable.Range(0, partitions).Select(number => NewPartition(body.IdOf(number), number))]);
        context.Catalog.Add(_topic);
        return true;
    }

    private PartitionLog NewPartition(PartitionId id, int number)
    {
        var index =
            new PartitionIndex(id, start, start, PartitionLayout.Empty) { Times = context.Times.Began, TimedAt = context.Times.BeganAt };
        return new PartitionLog(name, number, index, new SegmentList(SegmentNumber.First, start), context);
    }
}
