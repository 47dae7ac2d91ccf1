namespace Walrus.Cluster.Metadata;

/// <summary>Applies status, listener and rack changes to registered nodes.</summary>
internal static class NodeTransitions
{
    public static MetadataTransition Activate(ClusterMetadata state, ActivateNode command)
    {
        if (AssignmentRules.CheckIncarnation(state, command.Incarnation) is { } rejection)
        {
            return MetadataTransition.Unchanged(state, rejection);
        }

        NodeMetadata node = state.Nodes[command.Incarnation.Node];
        return node.Status != NodeStatus.Joining
            ? AlreadyApplied(state, node)
            : Change(state, node, NodeStatus.Alive, new NodeActivated(node.Id));
    }

    public static MetadataTransition SetListeners(ClusterMetadata state, SetListeners command) =>
        Configure(state, command.Incarnation, command.Listeners.IsValid, node => node with { Listeners = command.Listeners });

    public static MetadataTransition SetRack(ClusterMetadata state, SetRack command) => Configure(
        state, command.Incarnation, command.Rack is null || NodeMetadata.IsName(command.Rack), node => node with { Rack = command.Rack });

    public static MetadataTransition Drain(ClusterMetadata state, DrainNode command)
    {
        if (AssignmentRules.CheckNode(state, command.Node) is { } rejection)
        {
            return MetadataTransition.Unchanged(state, rejection);
        }

        NodeMetadata node = state.Nodes[command.Node];
        NodeStatus wanted = command.IsDraining ? NodeStatus.Draining : NodeStatus.Alive;
        return node.Status == wanted
            ? AlreadyApplied(state, node)
            : Change(state, node, wanted, new NodeDrainChanged(node.Id, command.IsDraining));
    }

    public static MetadataTransition Remove(ClusterMetadata state, RemoveNode command)
    {
        if (state.FindNode(command.Node) is not { } node)
        {
            return MetadataTransition.Unchanged(state, AssignmentRules.Unknown(command.Node));
        }

        if (node.Status == NodeStatus.Removed)
        {
            return AlreadyApplied(state, node);
        }

        if (!state.Nodes.Values.Any(other => other.Id != node.Id && other.Status is NodeStatus.Alive or NodeStatus.Draining))
        {
            return MetadataTransition.Rejected(state, MetadataError.LastNode, node.CurrentIncarnation);
        }

        long uses = command.IsForced ? 0 : NodeUse.Count(state, node.Id);
        return uses > 0
            ? MetadataTransition.Unchanged(
                state, MetadataResult.Reject(MetadataError.NodeInUse, node.CurrentIncarnation) with { Count = uses })
            : Change(state, node, NodeStatus.Removed, new NodeRemoved(node.Id));
    }

    private static MetadataTransition Configure(
        ClusterMetadata state, NodeIncarnation incarnation, bool isValid, Func<NodeMetadata, NodeMetadata> change)
    {
        if (AssignmentRules.CheckIncarnation(state, incarnation) is { } rejection)
        {
            return MetadataTransition.Unchanged(state, rejection);
        }

        NodeMetadata node = state.Nodes[incarnation.Node];
        NodeMetadata changed = change(node);
        return !isValid ? MetadataTransition.Rejected(state, MetadataError.InvalidValue)
            : changed == node ? AlreadyApplied(state, node)
            : MetadataTransition.Done(state.With(changed), new MetadataResult(MetadataOutcome.Done) { Node = incarnation });
    }

    private static MetadataTransition Change(ClusterMetadata state, NodeMetadata node, NodeStatus status, MetadataEvent happened) =>
        MetadataTransition.Done(
            state.With(node with { Status = status }),
            new MetadataResult(MetadataOutcome.Done) { Node = node.CurrentIncarnation },
            happened);

    private static MetadataTransition AlreadyApplied(ClusterMetadata state, NodeMetadata node) =>
        MetadataTransition.Unchanged(state, new MetadataResult(MetadataOutcome.AlreadyApplied) { Node = node.CurrentIncarnation });
}

/// <summary>Determines whether a node can be removed safely.</summary>
public static class NodeUse
{
    /// <summary>Counts the segments with a replica on <paramref name="node"/>. Scans all segments, so avoid it on hot paths.</summary>
    public static long Count(ClusterMetadata state, NodeId node) =>
        state.Partitions().Sum(item => item.Partition.Segments.LongCount(segment => segment.Replicas.Contains(node)));
}
