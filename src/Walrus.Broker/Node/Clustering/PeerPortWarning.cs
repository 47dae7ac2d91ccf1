using Walrus.Cluster.Metadata;
using Walrus.Security;

namespace Walrus.Broker.Node.Clustering;

/// <summary>Warns while clients must log in but the peer port still accepts unauthenticated nodes.</summary>
internal static class PeerPortWarning
{
    /// <summary>Returns the text of the warning, including how to fix the problem. Null if the warning does not apply.</summary>
    public static string? Describe(ClusterMetadata state, bool requiresTls)
    {
        if (state.Access.Mode == AccessMode.Open || requiresTls || state.PeerAuthentication is { IsRequired: true })
        {
            return null;
        }

        IEnumerable<NodeId> pending = state.Nodes.Values
            .Where(node => node.Status != NodeStatus.Removed && (node.LacksSecret || state.Secret is null))
            .Select(static node => node.Id);
        return "The peer port is not protected: anyone who reaches it can pose as a node. "
            + $"These nodes have not stored the cluster secret yet: {string.Join(", ", pending)}. Start or remove any that is down.";
    }
}
