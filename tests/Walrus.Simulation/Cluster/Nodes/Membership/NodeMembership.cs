using Walrus.Cluster;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;
using Walrus.Peers;

namespace Walrus.Simulation.Cluster;

/// <summary>How a life of a node belongs to its cluster: who it is, how it is taken in, whom it knows, and when it has to go.</summary>
internal abstract class NodeMembership
{
    /// <summary>The node in this life.</summary>
    public abstract NodeIncarnation Life { get; }

    /// <summary>What it is called in the metadata group, with its present store.</summary>
    public virtual NodeId Member => RaftMember.Of(Life.Node, 0);

    /// <summary>What an empty Raft store means for this start.</summary>
    public abstract RaftStart RaftStart { get; }

    /// <summary>With whom it founds the metadata group; means something with <see cref="RaftStart.Found"/>.</summary>
    public abstract MemberSet Founders { get; }

    /// <summary>Why the node has no business in the cluster any more; null while it has.</summary>
    public virtual Exception? Dismissed => null;

    /// <summary>Whether the node was taken in, so that clients are served.</summary>
    public virtual bool IsIn => true;

    /// <summary>Finds out who the node is, before there is anything else.</summary>
    public virtual Task AdmitAsync() => Task.CompletedTask;

    /// <summary>What others ask of it about members.</summary>
    public virtual void RegisterWith(PeerServices services)
    {
        // Where nobody comes or goes, nobody asks.
    }

    /// <summary>From here on others are reached by <paramref name="network"/>, which has not started.</summary>
    public abstract void Join(PeerNetwork network, RaftHost group);

    /// <summary>Follows the metadata, before anything else does.</summary>
    public virtual void Reconcile(ClusterMetadata state)
    {
        // Where nobody comes or goes, there is nothing to follow.
    }

    /// <summary>Loops that go on as long as the node lives.</summary>
    public virtual IEnumerable<Task> Run(CancellationToken stop) => [];

    /// <summary>Says what the cluster has to know before the node takes part.</summary>
    public abstract Task EnterAsync();
}
