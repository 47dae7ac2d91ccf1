using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>Why an attempt did nothing, and what may change that.</summary>
/// <param name="Seen">The metadata by which the way was chosen: a newer one is a reason to try again.</param>
/// <param name="Reason">Who was asked and why it did not take the call, for people.</param>
/// <param name="Unlinked">The node that no connection leads to; its return is a reason to try again. None when that is not the cause.</param>
internal sealed record RetryReason(ClusterMetadata Seen, string Reason, NodeId Unlinked = default)
{
    /// <summary>Completes when what was sent before has come to an end, if that is the cause.</summary>
    public Task? Before { get; init; }

    /// <summary>The run that the call was sent with. To be left when the call has its place among those that wait: then later ones may go.</summary>
    public AppendRun? Run { get; init; }
}
