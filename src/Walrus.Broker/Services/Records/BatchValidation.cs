using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>The result of validating a record batch. <c>Reason</c> is null if the batch is valid.</summary>
internal readonly record struct BatchValidation(IntakeFault Fault, string? Reason)
{
    public ReadyBatch Batch { get; init; }

    /// <summary>The timestamp that the broker assigned, if the topic uses LogAppendTime.</summary>
    public EntryTimestamp? AppendTime { get; init; }

    /// <summary>The indexes of the invalid records within the batch.</summary>
    public IReadOnlyList<int> RejectedRecords { get; init; } = [];

    /// <summary>Set for a valid batch if its topic validates schema IDs. If it has a problem, the batch must not be appended.</summary>
    public SchemaIdCheck? SchemaIds { get; init; }
}
