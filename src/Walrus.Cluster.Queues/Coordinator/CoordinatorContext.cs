using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>The dependencies shared by this node's cursor coordinators.</summary>
internal sealed record CoordinatorContext(
    IClusterView View, IPartitionReader Reader, ReadAheadBudget Budget, TimeProvider Time, CursorLog Log)
{
    private readonly long _began = Time.GetTimestamp();

    /// <summary>The current time on a monotonic clock that all cursor coordinators on this node share.</summary>
    public TimeSpan Now => Time.GetElapsedTime(_began);

    /// <summary>Returns true if a quorum confirms that the partition's leader has not been replaced.</summary>
    public Func<PartitionId, CancellationToken, ValueTask<bool>> IsLed { get; init; } = static (_, _) => new ValueTask<bool>(true);

    /// <inheritdoc cref="CommittedEnds.FindAsync"/>
    public Func<PartitionId, CancellationToken, ValueTask<Offset?>> FindEnd { get; init; } = static (_, _) => default;

    /// <summary>Decides whether the node has memory for a new group of the given size.</summary>
    public Func<long, bool> MayAddGroup { get; init; } = static _ => true;

    /// <summary>Catches up with the metadata leader. Returns false if that fails.</summary>
    public Func<Task<bool>> CatchUp { get; set; } = static () => Task.FromResult(false);

    /// <summary>While this is null, dead letters stay pending.</summary>
    public ILetterSink? Letters { get; set; }

    /// <summary>Returns the offsets at which a new queue starts: none for the log start offsets, and null if they are unknown.</summary>
    public Func<QueueKey, Task<ImmutableArray<Offset>?>> FindStarts { get; set; } =
        static _ => Task.FromResult<ImmutableArray<Offset>?>([]);

    public QueueBudget Groups { get; } = new();

    public QueueLosses Losses { get; } = new();
}
