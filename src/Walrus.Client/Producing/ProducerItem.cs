using Walrus.Protocol;

namespace Walrus.Client.Producing;

/// <summary>An entry that waits to be stored, and the source of the task that its caller has.</summary>
/// <param name="record">What it consists of; the caller leaves its memory unchanged until the end.</param>
/// <param name="target">Where it goes.</param>
/// <param name="deadline">The clock's timestamp at which it is given up.</param>
internal sealed class ProducerItem(in BatchRecord record, PutTarget target, long deadline)
    : TaskCompletionSource<ProducedEntry>(TaskCreationOptions.RunContinuationsAsynchronously)
{
    public BatchRecord Record { get; } = record;

    public PutTarget Target { get; } = target;

    public long Deadline { get; } = deadline;

    /// <summary>True when text says all of it, so that brokers of version 0.1 take it, too.</summary>
    public bool IsText { get; init; }

    /// <summary>About so many bytes does it take in a request.</summary>
    public int Bytes { get; init; }

    /// <summary>The flush that waits for it; null before it is let in, and after its end.</summary>
    public PutRound? Round { get; set; }
}
