using Walrus.Durable.Outbox;

namespace Walrus.Durable.Forwarding;

/// <summary>The cluster that entries are forwarded to. Calls for one partition are never concurrent.</summary>
internal interface IDurableTarget : IAsyncDisposable
{
    /// <summary>The connection error that the target is retrying internally, or null.</summary>
    string? Problem => null;

    /// <summary>The hash of a local log's routes that were stored without one.</summary>
    Partitioner OriginalPartitioner => Partitioner.Crc32C;

    /// <summary>Returns the topic's partition count and partitioner, creating the topic if needed.</summary>
    /// <exception cref="TargetException">No broker is available.</exception>
    Task<Route> FindRouteAsync(TopicName topic, CancellationToken cancellationToken);

    /// <summary>
    /// Prepares to send to a partition, and returns the checkpoint to continue from. If the broker cannot deduplicate resent entries, first
    /// determines which entries were already delivered.
    /// </summary>
    /// <param name="place">The partition.</param>
    /// <param name="state">The last checkpoint, or null if nothing was sent.</param>
    /// <param name="first">The local log offset of the first entry to send.</param>
    /// <param name="needsRescan">True if a failure invalidated the checkpoint.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="TargetException">The broker is unavailable.</exception>
    Task<LaneState> BeginAsync(TargetPartition place, LaneState? state, long first, bool needsRescan, CancellationToken cancellationToken);

    /// <summary>Sends entries in order and returns the new checkpoint, which may cover only some of them.</summary>
    /// <exception cref="TargetException">Delivery was not confirmed.</exception>
    Task<LaneState> SendAsync(
        TargetPartition place, LaneState state, IReadOnlyList<StoredEntry> entries, CancellationToken cancellationToken);
}

/// <summary>
/// A send failed or has an unknown outcome, and will be retried. If <paramref name="needsRescan"/> is true, the partition must first be
/// scanned for entries that were already delivered.
/// </summary>
internal sealed class TargetException(string message, bool needsRescan = false, Exception? innerException = null)
    : Exception(message, innerException)
{
    public bool NeedsRescan { get; } = needsRescan;

    /// <summary>Set if the entries themselves caused the failure.</summary>
    public Rejection? Rejection { get; init; }
}

/// <summary>The broker rejected the first <paramref name="Count"/> entries of a send, for one of them or for their total size.</summary>
internal sealed record Rejection(int Count, string Reason, bool IsTooLarge);
