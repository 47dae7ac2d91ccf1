using Walrus.Durable.Outbox;

namespace Walrus.Durable.Forwarding;

/// <summary>Where the entries of a producer go. Calls for one partition come one after the other.</summary>
internal interface IDurableTarget : IAsyncDisposable
{
    /// <summary>What keeps it from its brokers while it waits for them by itself; null while nothing does.</summary>
    string? Problem => null;

    /// <summary>How many partitions a topic has, which is made when it is not there.</summary>
    /// <exception cref="TargetException">No broker can tell at the moment.</exception>
    Task<int> CountPartitionsAsync(TopicName topic, CancellationToken cancellationToken);

    /// <summary>The partition of an entry whose sender has named none: always the same one for the same entry.</summary>
    int Choose(StoredEntry entry, int partitions);

    /// <summary>
    /// Makes ready to send to a partition, once in the life of a program, and again after a failure that says so: finds out what has arrived, where the broker
    /// does not find that out by itself.
    /// </summary>
    /// <param name="place">The partition.</param>
    /// <param name="state">What is known of it; null when nothing has been sent there.</param>
    /// <param name="first">The number of the first entry that is to be sent.</param>
    /// <param name="mustLook">After a failure: what is known does not hold.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="TargetException">It cannot be told now.</exception>
    Task<LaneState> BeginAsync(LanePlace place, LaneState? state, long first, bool mustLook, CancellationToken cancellationToken);

    /// <summary>Sends entries in their order, and returns how far the partition is then: some may have to be sent again.</summary>
    /// <exception cref="TargetException">It is not known to have arrived.</exception>
    Task<LaneState> SendAsync(LanePlace place, LaneState state, IReadOnlyList<StoredEntry> entries, CancellationToken cancellationToken);
}

/// <summary>Entries could not be sent, or it is not known whether they were. It is tried again for as long as it takes.</summary>
/// <param name="message">Why, for people.</param>
/// <param name="mustLook">What is known of the partition does not hold any more.</param>
/// <param name="innerException">What the client said.</param>
internal sealed class TargetException(string message, bool mustLook = false, Exception? innerException = null) : Exception(message, innerException)
{
    public bool MustLook { get; } = mustLook;
}
