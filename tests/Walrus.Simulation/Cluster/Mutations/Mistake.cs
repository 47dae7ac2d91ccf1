using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus.Runtime;
using Walrus.Storage;
using Walrus.Storage.Files;

namespace Walrus.Simulation.Cluster;

/// <summary>An injected bug, which replaces a correct component. This base class injects none. Only the simulator can inject one.</summary>
internal class Mistake
{
    public static readonly Mistake None = new();

    public string Name => GetType().Name;

    /// <summary>The engine's actual flush schedule, or null for the configured one.</summary>
    public virtual FsyncSchedule? EngineSchedule => null;

    /// <summary>Whether a restarted node keeps its old incarnation.</summary>
    public virtual bool RestartsInOldLife => false;

    /// <summary>Whether a removed node keeps running.</summary>
    public virtual bool StaysWhenRemoved => false;

    /// <summary>Whether a replacement store reports end offsets for the segments that were open at the loss.</summary>
    public virtual bool VouchesForNewStore => false;

    /// <summary>Whether a node with a new disk keeps its member ID in the metadata group.</summary>
    public virtual bool KeepsMembership => false;

    /// <summary>Whether a node reads compacted topics without checking that its metadata is recent.</summary>
    public virtual bool ReadsWithoutLease => false;

    /// <summary>The first seed of the search for this bug.</summary>
    public virtual int FirstSeed => 1;

    /// <summary>False if a seed lacks the faults that this bug needs, so that the search skips it.</summary>
    public virtual bool CanShowIn(ClusterPlan plan) => true;

    public virtual bool IsFoundBy(Exception? failure) => failure is not null;

    public virtual IFileSystem Files(IFileSystem right) => right;

    public virtual IMetadataProposer Proposer(IMetadataProposer right, NodeSetting node) => right;

    public virtual IStateMachine Machine(IStateMachine right) => right;

    /// <summary>Wraps the client that forwards appends to other nodes.</summary>
    public virtual INodeRpcClient Calls(INodeRpcClient right) => right;

    /// <summary>Wraps the client that forwards the requests of shared cursors.</summary>
    public virtual INodeRpcClient CursorCalls(INodeRpcClient right) => right;

    public virtual INodeRpcClient QueueCalls(INodeRpcClient right) => right;

    public virtual IPartitionAppender Appender(IPartitionAppender right, NodeSetting node) => right;

    public virtual IPartitionAppender CursorAppender(IPartitionAppender right, NodeSetting node) => right;

    public virtual IPartitionReader Reader(IPartitionReader right, NodeSetting node) => right;

    public virtual IPartitionReader CursorReader(IPartitionReader right, NodeSetting node) => right;

    public virtual ISegmentReplicas SealedReplicas(ISegmentReplicas right, NodeSetting node) => right;

    public virtual ISealedReplicas SealedCopies(ISealedReplicas right) => right;

    public virtual ISegmentReplicas ReadReplicas(ISegmentReplicas right, NodeSetting node) => right;

    public virtual ISegmentPeers Peers(ISegmentPeers right, NodeSetting node) => right;

    public virtual OpenSegmentFacts Led(OpenSegmentFacts right) => right;

    public virtual IClusterView ProducerView(IClusterView right) => right;

    public virtual ClusterMetadata Believed(ClusterMetadata right, NodeSetting node) => right;
}
