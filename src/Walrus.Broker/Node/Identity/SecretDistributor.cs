using Microsoft.Extensions.Logging;
using Walrus.Broker.Node.Metadata;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Broker.Node.Identity;

/// <summary>A node's next step in distributing the cluster secret.</summary>
internal enum SecretStep
{
    Wait,
    Create,
    Store,
    Confirm,
}

/// <summary>
/// Distributes the shared secret for peer authentication when a cluster of an older release has none. One node's proposed secret is
/// committed, each node stores and confirms it, and then all nodes require it. A new cluster has a secret from its first start, and a
/// joining node receives it in the join response. A rotated secret is stored and confirmed in the same way.
/// </summary>
internal sealed partial class SecretDistributor
{
    private readonly IClusterView _view;
    private readonly IMetadataProposer _proposer;
    private readonly NodeRecordUpdater _records;
    private readonly PeerNetwork _network;
    private readonly ILogger _log;
    private PeerAuthentication? _stored;

    /// <summary>Applies the stored secret to <paramref name="network"/>, which must not accept connections before that.</summary>
    public SecretDistributor(
        IClusterView view, IMetadataProposer proposer, NodeRecordUpdater records, PeerNetwork network, ILogger<SecretDistributor> log)
    {
        (_view, _proposer, _records, _network, _log) = (view, proposer, records, network, log);
        _stored = records.Secret?.ToAuthentication();
        if (_stored is not null)
        {
            network.Authenticate(_stored);
        }
    }

    /// <summary>
    /// Chooses this node's next step in distributing the cluster secret. A starting node replays old metadata, which must never weaken the
    /// authentication settings in <paramref name="stored"/>.
    /// </summary>
    public static SecretStep Next(ClusterMetadata state, NodeId own, PeerAuthentication? stored) => state.PeerAuthentication switch
    {
        null => stored is null && state.Cluster != ClusterId.None ? SecretStep.Create : SecretStep.Wait,
        { } agreed when stored is null || agreed.IsNewerThan(stored) => SecretStep.Store,
        _ => state.FindNode(own) is { LacksSecret: true, Status: not NodeStatus.Removed } ? SecretStep.Confirm : SecretStep.Wait,
    };

    /// <summary>Runs until it is cancelled.</summary>
    /// <exception cref="Storage.StorageException">The node record cannot be written.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            ClusterMetadata state = _view.State;
            await (Next(state, _view.Own.Node, _stored) switch
            {
                SecretStep.Create =>
                    _proposer.ProposeOrWaitAsync(new CreateSecret(ClusterSecret.Generate()), _view, state, cancellationToken),
                SecretStep.Store => StoreAsync(state.PeerAuthentication!),
                SecretStep.Confirm => _proposer.ProposeOrWaitAsync(
                    new ConfirmSecret(_view.Own.Node, state.SecretGeneration), _view, state, cancellationToken),
                _ => _view.SettingsChangedAsync(state, cancellationToken),
            });
        }
    }

    private async Task StoreAsync(PeerAuthentication authentication)
    {
        await _records.SaveSecretAsync(SecretRecord.Of(authentication));
        _stored = authentication;
        _network.Authenticate(authentication);
        if (authentication is { IsRequired: true, Generation: 0 })
        {
            LogRequired(_log);
        }
        else if (authentication is { Generation: > 0, Previous: null })
        {
            LogRotated(_log, authentication.Generation);
        }
    }

    [LoggerMessage(1336, LogLevel.Information, "Rotation {Generation} of the cluster secret is complete: this node rejects older secrets")]
    private static partial void LogRotated(ILogger logger, long generation);

    [LoggerMessage(
        1331, LogLevel.Information, "The peer port is protected: every peer connection must authenticate with the cluster secret")]
    private static partial void LogRequired(ILogger logger);
}
