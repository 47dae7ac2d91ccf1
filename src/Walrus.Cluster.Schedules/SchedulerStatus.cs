using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Cluster.Schedules;

/// <summary>A scheduler's state after a round. Times of the type <see cref="TimeSpan"/> are monotonic.</summary>
internal sealed record SchedulerStatus
{
    /// <summary>Every record below this offset is delivered.</summary>
    public Offset Start { get; init; }

    public long Pending { get; init; }

    public long? NextDue { get; init; }

    /// <summary>Whether all records of the partition are counted.</summary>
    public bool IsComplete { get; init; }

    /// <summary>The last round's error, and since when every round has failed.</summary>
    public (string Reason, TimeSpan Since)? Failure { get; init; }

    /// <summary>The open transaction that hides the later records, which may be due.</summary>
    public (Offset At, TimeSpan Since)? Blocked { get; init; }

    public RejectedRecords Rejected { get; init; }

    public TimeSpan? StalledSince => Failure?.Since ?? Blocked?.Since;

    public string? Problem
    {
        get
        {
            if (Failure is { } failure)
            {
                return failure.Reason;
            }

            if (Blocked is { } blocked)
            {
                return $"offsets from {blocked.At} wait for an open transaction";
            }

            return Rejected.Count > 0 ? Rejected.Describe() : null;
        }
    }
}
