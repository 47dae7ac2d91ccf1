namespace Walrus.Cluster;

/// <summary>What owners of cursors work with.</summary>
internal sealed record OwnerContext(IClusterView View, IPartitionReader Reader, ReadAheadBudget Budget, TimeProvider Time, CursorLog Log)
{
    private readonly long _began = Time.GetTimestamp();

    /// <summary>How long the node has run: one clock for an owner and those that follow it here.</summary>
    public TimeSpan Now => Time.GetElapsedTime(_began);

    /// <summary>Whether the leader of a partition's open segment was still the only one when it was asked.</summary>
    public Func<PartitionId, CancellationToken, ValueTask<bool>> IsLed { get; init; } = static (_, _) => new ValueTask<bool>(true);

    /// <summary>What all groups of the node share.</summary>
    public GroupBudget Groups { get; } = new();
}
