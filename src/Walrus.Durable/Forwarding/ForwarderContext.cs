using Walrus.Durable.Outbox;

namespace Walrus.Durable.Forwarding;

/// <summary>The dependencies that all partition senders of a producer share.</summary>
internal sealed record ForwarderContext(
    TimeProvider Time,
    Action<IEnumerable<StoredEntry>> Arrived,
    Action<TargetPartition, string?> Report,
    Action<TargetPartition, StoredEntry, string> Rejected,
    CancellationToken Stop,
    CancellationToken Abort);
