using Microsoft.Extensions.Logging;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Kafka.Groups;
using GroupTable = Walrus.Kafka.Groups.GroupTable;

namespace Walrus.Broker.Kafka.Groups;

/// <summary>The groups of Kafka's clients that this node coordinates: those in partitions of <see cref="GroupTopic"/> that it leads.</summary>
internal sealed class GroupHost(CoordinationParts parts, TimeSpan firstDelay) : IAsyncDisposable
{
    private readonly PartitionOwners<GroupLog, GroupCoordinator> _owners = new(
        GroupTopic.Name,
        parts,
        isWhole => new GroupLog(isWhole, () => new GroupTable(firstDelay, Guid.NewGuid), () => GroupCoordinator.Now(parts.Time)),
        (segment, log) => new GroupCoordinator(segment, log, parts.Time));

    /// <summary>All coordinators of this node.</summary>
    public IEnumerable<GroupCoordinator> Serving => _owners.Serving;

    /// <inheritdoc cref="PartitionOwners{TState, TOwner}.Reconcile(ClusterMetadata)"/>
    public void Reconcile(ClusterMetadata state) => _owners.Reconcile(state);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _owners.DisposeAsync();

    /// <summary>Whether this node is to coordinate a group, and does not yet.</summary>
    public bool IsLoading(string group) => Find(group) is null && LeaderOf(parts.View, group)?.Node == parts.View.Own.Node;

    /// <summary>Asks the group's coordinator. Without one here, or when it changes meanwhile, the client is told what to do about it.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="decide">Decides.</param>
    /// <param name="refuse">Makes an answer of an error.</param>
    /// <param name="hurry">Cancelled when nothing may be waited for any longer.</param>
    public async Task<IKafkaAnswer> AskAsync(string group, GroupDecision decide, Func<KafkaError, IKafkaAnswer> refuse, CancellationToken hurry)
    {
        if (Find(group) is not { } coordinator)
        {
            return refuse(LeaderOf(parts.View, group)?.Node == parts.View.Own.Node ? KafkaError.CoordinatorLoading : KafkaError.NotCoordinator);
        }

        try
        {
            return await coordinator.AskAsync(decide).WaitAsync(hurry) ?? refuse(KafkaError.NotCoordinator);
        }
        catch (OperationCanceledException)
        {
            return refuse(KafkaError.NotCoordinator);
        }
    }

    /// <summary>The node that coordinates a group; null while there is none.</summary>
    public static NodeLife? LeaderOf(IClusterView view, string group) =>
        view.State.FindTopic(GroupTopic.Name) is { } topic && topic.Partitions[GroupTopic.PartitionOf(group, topic.Partitions.Length).Value].Last is { Status: SegmentStatus.Open } open && view.IsLive(open.Leader.Node)
            ? open.Leader
            : null;

    private GroupCoordinator? Find(string group) => _owners.Count == 0 ? null : _owners.Find(GroupTopic.PartitionOf(group, _owners.Count));
}
