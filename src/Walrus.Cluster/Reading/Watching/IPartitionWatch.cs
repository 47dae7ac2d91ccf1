using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Reports which partitions of a set have changed: the high watermark has advanced, the metadata differs, or the leader has stopped
/// responding. Reports can be spurious. A watch has one owner, which must not call it concurrently.
/// </summary>
public interface IPartitionWatch : IDisposable
{
    /// <summary>Completes when there may be changes that <see cref="TakeChanged"/> has not returned yet.</summary>
    Task Changed { get; }

    /// <summary>Starts watching a partition. Does nothing if it is already watched.</summary>
    void Add(PartitionId partition);

    /// <summary>Returns the high watermark that this node knows. Any advance beyond it is reported as a change.</summary>
    Offset? FindHighWatermark(PartitionId partition);

    /// <summary>Returns the partitions that have changed since the last call. The result is valid until the next call.</summary>
    IReadOnlyCollection<PartitionId> TakeChanged();

    /// <summary>
    /// Waits for <see cref="Changed"/>, and resumes through the run queue. Returns without an exception on timeout and on cancellation.
    /// </summary>
    ValueTask WaitAsync(TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Ends the owner's current wait, and any other before the next <see cref="TakeChanged"/>. Thread-safe.</summary>
    void Wake();
}
