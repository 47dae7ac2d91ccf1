using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Replaces the cluster secret.</summary>
internal sealed class SecretService(IClusterView view, TopicLookup lookup, MetadataUpdater metadata)
{
    /// <summary>Describes an unfinished rotation for <c>cluster status</c>. Null if there is none.</summary>
    public string? Warning => view.State is { PeerAuthentication.Previous: not null } state
        ? $"The previous cluster secret is still valid, because these nodes have not stored the new one: "
            + $"{string.Join(", ", state.NodesLackingSecret)}. Start or remove any that is down."
        : null;

    /// <summary>
    /// Creates a new secret and waits for the reachable members to store it. An earlier rotation must finish first. It never substitutes
    /// for this one, because a node that was removed since then may know its secret.
    /// </summary>
    public async ValueTask<Result<SecretRotationDocument>> RotateAsync()
    {
        using CancellationTokenSource timeout = metadata.StartTimeout();
        if (await lookup.CatchUpAsync() is { } stale)
        {
            return stale;
        }

        ClusterMetadata state = await WaitForMembersAsync(timeout.Token);
        if (!state.NodesLackingSecret.Any())
        {
            RotateSecret command = new(state.SecretGeneration + 1, ClusterSecret.Generate());
            if ((await metadata.ProposeAsync(command, timeout.Token)).Error is { } error)
            {
                return error;
            }

            state = await WaitForMembersAsync(timeout.Token);
        }

        return new SecretRotationDocument([.. state.NodesLackingSecret.Select(static node => node.Value)]);
    }

    private async Task<ClusterMetadata> WaitForMembersAsync(CancellationToken timeout)
    {
        ClusterMetadata state = view.State;
        while (state.NodesLackingSecret.Any(view.IsLive) && !timeout.IsCancellationRequested)
        {
            await view.ChangedAsync(state, timeout).Quietly();
            state = view.State;
        }

        return state;
    }
}
