using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Cluster;
using Walrus.Security;

namespace Walrus.Broker.Node.Clustering;

/// <summary>Warns while clients must log in but the peer port still accepts unauthenticated nodes.</summary>
internal sealed partial class PeerPortWarning(IClusterView view, NodeOptions options, ILogger<PeerPortWarning> log)
{
    /// <summary>The text of the warning, including how to fix the problem. Null if the warning does not apply.</summary>
    public string? Current => Describe(view.State, requiresTls: options.PeerTls is not null && !options.PeerTlsTakesPlain);

    public static string? Describe(ClusterMetadata state, bool requiresTls)
    {
        if (state.Access.Mode == AccessMode.Open || requiresTls || state.PeerAuthentication is { IsRequired: true })
        {
            return null;
        }

        IEnumerable<NodeId> pending = state.Nodes.Values
            .Where(node => node.Status != NodeStatus.Removed && (node.LacksSecret || state.Secret is null))
            .Select(static node => node.Id);
        return "The peer port is not protected: anyone who reaches it can pose as a node. " + (state.Level < FormatLevel.Two
            ? "Upgrade every node, then run `walrus-cli cluster level 2`."
            : $"These nodes have not stored the cluster secret yet: {string.Join(", ", pending)}. Start or remove any that is down.");
    }

    /// <summary>Logs the warning each time that it appears. Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        bool isLogged = false;
        while (true)
        {
            ClusterMetadata state = view.State;
            string? warning = Current;
            if (warning is not null && !isLogged)
            {
                LogUnprotected(warning);
            }

            isLogged = warning is not null;
            await view.ChangedAsync(state, cancellationToken);
        }
    }

    [LoggerMessage(1332, LogLevel.Warning, "{Warning}")]
    private partial void LogUnprotected(string warning);
}
