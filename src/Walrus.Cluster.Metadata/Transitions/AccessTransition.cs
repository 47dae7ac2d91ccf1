using Walrus.Security;

namespace Walrus.Cluster.Metadata;

/// <summary>Applies <see cref="ChangeAccess"/> commands using <see cref="AccessChanges"/>.</summary>
internal static class AccessTransition
{
    public static MetadataTransition Change(ClusterMetadata state, ChangeAccess command)
    {
        (AccessTable after, AccessRejection rejection) = AccessChanges.Apply(state.Access, command.Expected, command.Changes);
        return rejection switch
        {
            AccessRejection.None when ReferenceEquals(after, state.Access) =>
                MetadataTransition.Unchanged(state, new MetadataResult(MetadataOutcome.AlreadyApplied) { Count = after.Version }),
            AccessRejection.None =>
                MetadataTransition.Done(state with { Access = after }, new MetadataResult(MetadataOutcome.Done) { Count = after.Version }),
            AccessRejection.Changed => MetadataTransition.Unchanged(
                state, MetadataResult.Reject(MetadataError.AccessChanged) with { Count = state.Access.Version }),
            AccessRejection.NoAdministrator => MetadataTransition.Rejected(state, MetadataError.NoAdministrator),
            AccessRejection.TooMany => MetadataTransition.Rejected(state, MetadataError.TooManyGrants),
            _ => MetadataTransition.Rejected(state, MetadataError.InvalidValue),
        };
    }
}
