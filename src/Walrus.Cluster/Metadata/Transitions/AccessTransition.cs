using Walrus.Security;

namespace Walrus.Cluster;

/// <summary>Applies <see cref="ChangeAccess"/> commands using <see cref="AccessChanges"/>.</summary>
internal static class AccessTransition
{
    public static MetadataTransition Change(ClusterMetadata state, ChangeAccess command)
    {
        (AccessTable after, AccessRefusal refusal) = AccessChanges.Apply(state.Access, command.Expected, command.Changes);
        return refusal switch
        {
            AccessRefusal.None when ReferenceEquals(after, state.Access) =>
                MetadataTransition.Unchanged(state, new MetadataResult(MetadataOutcome.AlreadyApplied) { Count = after.Version }),
            AccessRefusal.None =>
                MetadataTransition.Done(state with { Access = after }, new MetadataResult(MetadataOutcome.Done) { Count = after.Version }),
            AccessRefusal.Changed => MetadataTransition.Unchanged(
                state, MetadataResult.Refuse(MetadataError.AccessChanged) with { Count = state.Access.Version }),
            AccessRefusal.NoAdministrator => MetadataTransition.Refused(state, MetadataError.NoAdministrator),
            AccessRefusal.TooMany => MetadataTransition.Refused(state, MetadataError.TooManyGrants),
            _ => MetadataTransition.Refused(state, MetadataError.InvalidValue),
        };
    }
}
