using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;
using Walrus.Peers;

namespace Walrus.Simulation.Cluster;

/// <summary>The membership of one incarnation: its identity, its admission, its peers and its removal.</summary>
internal abstract class NodeMembership
{
    /// <summary>The node's current incarnation.</summary>
    public abstract NodeIncarnation Life { get; }

    /// <summary>The node's member ID in the metadata group, which depends on its current store.</summary>
    public virtual NodeId Member => RaftMember.Of(Life.Node, 0);

    /// <summary>What an empty Raft store means for this start.</summary>
    public abstract RaftStart RaftStart { get; }

    /// <summary>The initial members of the metadata group. Applies only with <see cref="RaftStart.Found"/>.</summary>
    public abstract MemberSet Founders { get; }

    /// <summary>The reason for the node's removal, or null while it is a member.</summary>
    public virtual Exception? Dismissed => null;

    /// <summary>Whether the node has been admitted, and serves clients.</summary>
    public virtual bool IsIn => true;

    /// <summary>Resolves the node's identity, before anything else starts.</summary>
    public virtual Task AdmitAsync() => Task.CompletedTask;

    /// <summary>Registers the handlers of membership requests.</summary>
    public virtual void RegisterWith(PeerServices services)
    {
        // A fixed membership has no such requests.
    }

    /// <summary>Connects the node to its peers through <paramref name="network"/>, which has not started yet.</summary>
    public abstract void Join(PeerNetwork network, RaftHost group);

    /// <summary>Applies new metadata, before any other component does.</summary>
    public virtual void Reconcile(ClusterMetadata state)
    {
        // A fixed membership does not depend on the metadata.
    }

    /// <summary>The loops that run for the whole incarnation.</summary>
    public virtual IEnumerable<Task> Run(CancellationToken stop) => [];

    /// <summary>Registers and activates the node.</summary>
    public abstract Task EnterAsync();
}
