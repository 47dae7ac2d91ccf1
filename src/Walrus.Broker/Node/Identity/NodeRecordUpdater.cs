using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Node.Membership;
using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Storage;

namespace Walrus.Broker.Node.Identity;

/// <summary>Serializes updates to the node record, and keeps its peer addresses current for the next start.</summary>
internal sealed partial class NodeRecordUpdater(
    NodeRecordStore store, NodeRecord record, Func<MemberSet> members, ILogger<NodeRecordUpdater> log) : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly NodeId _own = new(record.Node);
    private NodeRecord _record = record;
    private object? _seen;
    private Task _saving = Task.CompletedTask;

    public SecretRecord? Secret => Volatile.Read(ref _record).Secret;

    /// <summary>Lists the members other than <paramref name="but"/>, voters first.</summary>
    public static ImmutableArray<PeerRecord> Peers(ClusterMetadata state, MemberSet members, NodeId but) =>
    [
        .. state.Nodes.Values
            .Where(node => node.Status != NodeStatus.Removed && node.Id != but)
            .OrderBy(node => members.IsVoter(GroupMembers.MemberOf(node)) ? 0 : 1)
            .ThenBy(node => node.Id)
            .Select(node => new PeerRecord(node.Id.Value, node.PeerAddress.Host, node.PeerAddress.Port)),
    ];

    /// <summary>Saves changed peer addresses in the background.</summary>
    public void Reconcile(ClusterMetadata state)
    {
        if (ReferenceEquals(_seen, state.Nodes) || state.Cluster == ClusterId.None)
        {
            return;
        }

        _seen = state.Nodes;
        ImmutableArray<PeerRecord> peers = Peers(state, members(), _own);
        lock (_gate)
        {
            if (!peers.SequenceEqual(_record.Peers))
            {
                _record = _record with { Peers = peers };
                _saving = SaveGuardedAsync(_saving, _record);
            }
        }
    }

    /// <summary>Durably marks the node as a full member.</summary>
    /// <exception cref="StorageException">The store cannot be written.</exception>
    public Task BecomeMemberAsync() => UpdateAsync(static record => record with { Phase = NodePhase.Member });

    /// <summary>Records in the background that the cluster is established.</summary>
    public void Establish()
    {
        lock (_gate)
        {
            if (_record.IsNewCluster)
            {
                _record = _record with { IsNewCluster = false };
                _saving = SaveGuardedAsync(_saving, _record);
            }
        }
    }

    /// <summary>Stores the cluster secret durably.</summary>
    /// <exception cref="StorageException">It could not be saved.</exception>
    public Task SaveSecretAsync(SecretRecord secret) => UpdateAsync(record => record with { Secret = secret });

    /// <summary>Waits for pending saves.</summary>
    public async ValueTask DisposeAsync() => await _saving;

    private Task UpdateAsync(Func<NodeRecord, NodeRecord> change)
    {
        lock (_gate)
        {
            _record = change(_record);
            Task saving = SaveAsync(_saving, _record);
            _saving = saving.ContinueWith(
                static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
            return saving;
        }
    }

    private async Task SaveAsync(Task before, NodeRecord next)
    {
        await before;
        await store.SaveAsync(next, CancellationToken.None);
    }

    private async Task SaveGuardedAsync(Task before, NodeRecord next)
    {
        try
        {
            await SaveAsync(before, next);
        }
        catch (StorageException problem)
        {
            // The next start repeats these changes, and the storage engine reports its own failure.
            LogNotSaved(problem.Message);
        }
    }

    [LoggerMessage(1330, LogLevel.Warning, "The node record with the addresses of other nodes could not be saved: {Reason}")]
    private partial void LogNotSaved(string reason);
}
