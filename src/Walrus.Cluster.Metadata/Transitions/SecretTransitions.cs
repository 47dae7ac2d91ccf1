namespace Walrus.Cluster.Metadata;

/// <summary>
/// Distributes the cluster secret in two phases: it is created, and then each node confirms that it has stored it. Only then is the secret
/// required, so no member is locked out.
/// </summary>
internal static class SecretTransitions
{
    public static MetadataTransition Create(ClusterMetadata state, CreateSecret command) => state.Secret is null
        ? Distribute(state with { Secret = command.Secret })
        : AlreadyApplied(state);

    public static MetadataTransition Rotate(ClusterMetadata state, RotateSecret command)
    {
        if (command.Generation == state.SecretGeneration && command.Secret.Equals(state.Secret))
        {
            return AlreadyApplied(state);
        }

        // A member that lacks the current secret would know neither of the two that are valid after this rotation.
        return state.Secret is null || command.Generation != state.SecretGeneration + 1 || state.NodesLackingSecret.Any()
            ? MetadataTransition.Rejected(state, MetadataError.SecretChanged)
            : Distribute(state with { Secret = command.Secret, SecretGeneration = command.Generation, PreviousSecret = state.Secret });
    }

    public static MetadataTransition Confirm(ClusterMetadata state, ConfirmSecret command) => state.FindNode(command.Node) switch
    {
        null => MetadataTransition.Unchanged(state, AssignmentRules.Unknown(command.Node)),
        { LacksSecret: true, Status: not NodeStatus.Removed } node when command.Generation == state.SecretGeneration =>
            Done(state.With(node with { LacksSecret = false })),
        _ => AlreadyApplied(state),
    };

    private static MetadataTransition Distribute(ClusterMetadata state) => Done(state.Nodes.Values
        .Where(static node => node.Status != NodeStatus.Removed)
        .Aggregate(state, static (after, node) => after.With(node with { LacksSecret = true })));

    private static MetadataTransition Done(ClusterMetadata after) =>
        MetadataTransition.Done(after, new MetadataResult(MetadataOutcome.Done));

    private static MetadataTransition AlreadyApplied(ClusterMetadata state) =>
        MetadataTransition.Unchanged(state, new MetadataResult(MetadataOutcome.AlreadyApplied));
}
