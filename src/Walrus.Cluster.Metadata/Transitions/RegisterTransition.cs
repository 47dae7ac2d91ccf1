namespace Walrus.Cluster.Metadata;

/// <summary>Applies node registrations, validating the store ID and incarnation.</summary>
internal static class RegisterTransition
{
    public static MetadataTransition Register(ClusterMetadata state, RegisterNode command, MetadataBounds bounds)
    {
        if (command.Cluster != state.Cluster)
        {
            return MetadataTransition.Rejected(state, MetadataError.WrongCluster);
        }

        if (!IsValid(command))
        {
            return MetadataTransition.Rejected(state, MetadataError.InvalidValue);
        }

        NodeMetadata? known = command.Node.IsNone
            ? state.Nodes.Values.FirstOrDefault(node => node.Store == command.Store)
            : state.FindNode(command.Node);
        return known is null ? RegisterNew(state, command, bounds) : RegisterKnown(state, known, command);
    }

    private static bool IsValid(RegisterNode command) =>
        command.Node.Value is >= 0 and <= NodeId.NodeIdMax
        && command.Incarnation.Value is > 0 and <= Offset.NumberMax
        && command.Store.Value != Guid.Empty
        && NodeMetadata.IsName(command.Name)
        && command.ClientAddress.Port > 0 && command.PeerAddress.Port > 0;

    private static MetadataTransition RegisterNew(ClusterMetadata state, RegisterNode command, MetadataBounds bounds)
    {
        NodeId id = command.Node.IsNone ? state.NextNode : command.Node;
        if (state.Nodes.Count >= bounds.Nodes || id.Value > NodeId.NodeIdMax)
        {
            return MetadataTransition.Rejected(state, MetadataError.TooManyNodes);
        }

        NodeMetadata node = Describe(id, NodeStatus.Joining, storeNumber: 0, command);
        NodeId next = id >= state.NextNode ? new NodeId(id.Value + 1) : state.NextNode;
        ClusterMetadata after = state.With(node) with { NextNode = next };
        return MetadataTransition.Done(
            after, Answer(MetadataOutcome.Done, node), new NodeRegistered(node, IsNew: true, HasNewStore: false));
    }

    private static MetadataTransition RegisterKnown(ClusterMetadata state, NodeMetadata known, RegisterNode command)
    {
        bool hasNewStore = known.Store != command.Store;
        MetadataError rejection = known.Status == NodeStatus.Removed ? MetadataError.NodeRemoved
            : hasNewStore && !command.ReplacesStore ? MetadataError.NodeIdTaken
            : hasNewStore && known.StoreNumber >= NodeId.NodeStoresMax ? MetadataError.InvalidValue
            : MetadataError.None;
        if (rejection != MetadataError.None)
        {
            return MetadataTransition.Rejected(state, rejection, known.CurrentIncarnation);
        }

        // After a disk replacement, an active node must catch up again. A draining node keeps draining.
        NodeStatus status = hasNewStore && known.Status == NodeStatus.Alive ? NodeStatus.Joining : known.Status;
        NodeMetadata node = Describe(known.Id, status, hasNewStore ? known.StoreNumber + 1 : known.StoreNumber, command) with
        {
            Listeners = known.Listeners,
            Rack = known.Rack,
            LacksSecret = known.LacksSecret,
        };
        if (node == known)
        {
            return MetadataTransition.Unchanged(state, Answer(MetadataOutcome.AlreadyApplied, known));
        }

        return command.Incarnation <= known.Incarnation
            ? MetadataTransition.Rejected(state, MetadataError.StaleIncarnation, known.CurrentIncarnation)
            : MetadataTransition.Done(
                state.With(node), Answer(MetadataOutcome.Done, node), new NodeRegistered(node, IsNew: false, hasNewStore));
    }

    private static NodeMetadata Describe(NodeId id, NodeStatus status, long storeNumber, RegisterNode command) => new()
    {
        Id = id,
        Store = command.Store,
        StoreNumber = storeNumber,
        Incarnation = command.Incarnation,
        Status = status,
        Name = command.Name,
        ClientAddress = command.ClientAddress,
        PeerAddress = command.PeerAddress,
    };

    private static MetadataResult Answer(MetadataOutcome outcome, NodeMetadata node) => new(outcome) { Node = node.CurrentIncarnation };
}
