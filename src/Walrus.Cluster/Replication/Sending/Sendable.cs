using Walrus.Peers;

namespace Walrus.Cluster.Replication;

/// <summary>Something that has messages for one peer, and waits for its turn there once only.</summary>
internal abstract class Sendable
{
    private bool _isWaiting;

    /// <summary>It waits for its turn from here on; false when it does already.</summary>
    public bool TryMark() => !Interlocked.Exchange(ref _isWaiting, true);

    /// <summary>Its turn has come: what happens from here on marks it again.</summary>
    public void Unmark() => Interlocked.Exchange(ref _isWaiting, false);

    /// <summary>Sends one message at most, waiting for room on the link. True when there is more: it gets another turn behind the others.</summary>
    public abstract ValueTask<bool> SendAsync(PeerLink link, CancellationToken cancellationToken);

    /// <summary>There is no link to that peer.</summary>
    public abstract void OnNoLink();
}
