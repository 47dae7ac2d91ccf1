namespace Walrus.Cluster;

/// <summary>
/// Distributes the cluster secret in two phases: it is created, and then each node confirms that it has stored it. Only then is the secret
/// required, so no member is locked out.
/// </summary>
internal static class SecretTransitions
{
    public static MetadataTransition Create(ClusterMetadata state, CreateSecret command) => state.Secret is null
        ? Done(state.Nodes.Values.Where(static node => node.Status != NodeStatus.Removed).Aggregate(
            state with { Secret = command.Secret }, static (after, node) => after.With(node with { LacksSecret = true })))
        : AlreadyApplied(state);

    public static MetadataTransition Confirm(ClusterMetadata state, ConfirmSecret command) => state.FindNode(command.Node) switch
    {
        null => MetadataTransition.Unchanged(state, AssignmentRules.Unknown(command.Node)),
        { LacksSecret: true, Status: not NodeStatus.Removed } node => Done(state.With(node with { LacksSecret = false })),
        _ => AlreadyApplied(state),
    };

    private static MetadataTransition Done(ClusterMetadata after) =>
        MetadataTransition.Done(after, new MetadataResult(MetadataOutcome.Done));

    private static MetadataTransition AlreadyApplied(ClusterMetadata state) =>
        MetadataTransition.Unchanged(state, new MetadataResult(MetadataOutcome.AlreadyApplied));
}
