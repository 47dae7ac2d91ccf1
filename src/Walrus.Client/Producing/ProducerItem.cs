using Walrus.Protocol;

namespace Walrus.Client.Producing;

/// <summary>A pending entry and its caller's task. It owns the record's memory.</summary>
internal sealed class ProducerItem(in BatchRecord record, PutTarget target, long deadline)
    : TaskCompletionSource<ProducedEntry>(TaskCreationOptions.RunContinuationsAsynchronously)
{
    public BatchRecord Record { get; } = record;

    public PutTarget Target { get; } = target;

    public long Deadline { get; } = deadline;

    /// <summary>True for a plain UTF-8 value, which PRODUCE can send without a record batch.</summary>
    public bool IsText { get; init; }

    /// <summary>The approximate serialized size.</summary>
    public int Bytes { get; init; }

    /// <summary>An earlier record of the same partition. If that one fails, this one is not sent.</summary>
    public ProducerItem? Previous { get; set; }

    /// <summary>This record's generation: the records sent between two flush calls. Null unless the record is pending.</summary>
    public FlushGeneration? Round { get; set; }
}
