using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// The consumer groups of the cluster, from any node: calls go to the group's owner, here or elsewhere, and wait for up to <see cref="Limits.RouteWaitMax"/>
/// while no owner accepts them. A call that hands out entries for good and may have been carried out is never sent again; all others are retried.
/// </summary>
/// <remarks>
/// An entry is with one consumer at a time until its time has passed; when the owner changes, what consumers have is handed out again, and
/// only what was acknowledged is not.
/// </remarks>
internal sealed class ConsumerGroups : IAsyncDisposable
{
    private readonly OwnerRoute _route;
    private readonly RouteGates<GroupGate> _gates;
    private readonly GroupWaits _waits;

    /// <summary>Asks <paramref name="host"/> where this node is the owner, and other nodes by <paramref name="calls"/>.</summary>
    public ConsumerGroups(IClusterView view, CursorHost host, INodeCalls calls, TimeProvider time, ILoggerFactory loggers)
    {
        ILogger<ConsumerGroups> logger = loggers.CreateLogger<ConsumerGroups>();
        _gates = new RouteGates<GroupGate>(view, calls, ClusterChannels.Groups.Lane, time, new RoutingLog(logger, view.Own.Node));
        _route = new OwnerRoute(view, host, calls, time, new CursorLog(logger, view.Own.Node), _gates.Stopping);
        _waits = new GroupWaits(_route);
        Service = new GroupService(host, _route.Log);
    }

    /// <summary>What answers other nodes.</summary>
    public IPeerRequestHandler Service { get; }

    /// <summary>Adds what this takes from other nodes to the services of a network that has not started.</summary>
    public void RegisterWith(PeerServices services) =>
        services.OnRequest(ClusterChannels.Groups, GroupService.Kind, Service).OnRequest(ClusterChannels.Groups, GroupService.EndWaits, Service);

    /// <summary>
    /// The next entries of a group, handed out for good: their move is acknowledged before this completes. A group that is not there begins at the topic's
    /// start.
    /// </summary>
    /// <param name="topic">Whose entries.</param>
    /// <param name="group">The group.</param>
    /// <param name="entriesMax">1 to <see cref="Limits.GroupEntriesMax"/>.</param>
    /// <param name="wait">How long to wait for the first, at most <see cref="Limits.GroupWaitMax"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OperationCanceledException">The token was cancelled. Entries may have been consumed without reaching any caller.</exception>
    public ValueTask<GroupAnswer> TakeAsync(TopicId topic, CursorName group, int entriesMax, TimeSpan wait, CancellationToken cancellationToken) =>
        CallAsync(new GroupQuestion(GroupVerb.Take, new GroupKey(topic, group)) { EntriesMax = entriesMax, Wait = wait }, cancellationToken);

    /// <summary>
    /// The next entries of a group, for this consumer to acknowledge within <paramref name="visibility"/>; what is not acknowledged then is handed out again,
    /// before entries that were not handed out yet. A group that is not there begins at the topic's start.
    /// </summary>
    /// <param name="topic">Whose entries.</param>
    /// <param name="group">The group.</param>
    /// <param name="entriesMax">1 to <see cref="Limits.GroupEntriesMax"/>.</param>
    /// <param name="visibility">At most <see cref="Limits.GroupVisibilityMax"/>.</param>
    /// <param name="wait">How long to wait for the first, at most <see cref="Limits.GroupWaitMax"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OperationCanceledException">The token was cancelled. Entries may have been handed out, and come back.</exception>
    public ValueTask<GroupAnswer> ReceiveAsync(
        TopicId topic, CursorName group, int entriesMax, TimeSpan visibility, TimeSpan wait, CancellationToken cancellationToken) => CallAsync(
        new GroupQuestion(GroupVerb.Receive, new GroupKey(topic, group)) { EntriesMax = entriesMax, Visibility = visibility, Wait = wait },
        cancellationToken);

    /// <summary>
    /// Entries are done with, for good once this completes. An entry that was handed out again meanwhile is its new consumer's: its receipt is late, and
    /// nothing was done with it.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled. It may have been done.</exception>
    public ValueTask<GroupSettlement> AcknowledgeAsync(TopicId topic, CursorName group, ImmutableArray<DeliveryReceipt> receipts, CancellationToken cancellationToken) =>
        SettleAsync(new GroupQuestion(GroupVerb.Acknowledge, new GroupKey(topic, group)) { Receipts = receipts }, cancellationToken);

    /// <summary>Gives entries back, to be handed out again at once.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled. It may have been done.</exception>
    public ValueTask<GroupSettlement> ReleaseAsync(TopicId topic, CursorName group, ImmutableArray<DeliveryReceipt> receipts, CancellationToken cancellationToken) =>
        SettleAsync(new GroupQuestion(GroupVerb.Release, new GroupKey(topic, group)) { Receipts = receipts }, cancellationToken);

    /// <summary>Keeps entries for <paramref name="visibility"/> from now on.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled. It may have been done.</exception>
    public ValueTask<GroupSettlement> ExtendAsync(
        TopicId topic, CursorName group, ImmutableArray<DeliveryReceipt> receipts, TimeSpan visibility, CancellationToken cancellationToken) => SettleAsync(
        new GroupQuestion(GroupVerb.Extend, new GroupKey(topic, group)) { Receipts = receipts, Visibility = visibility },
        cancellationToken);

    /// <summary>
    /// Puts a group at <paramref name="position"/> of a partition, forwards or back, and forgets what consumers have of it. The caller has seen that the
    /// committed end is not below. Makes the group when it is not there.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled. It may have been done.</exception>
    public ValueTask<GroupAnswer> SeekAsync(PartitionId partition, CursorName group, Offset position, CancellationToken cancellationToken) =>
        CallAsync(new GroupQuestion(GroupVerb.Place, new GroupKey(partition.Topic, group)) { Partition = partition.Number, Position = position }, cancellationToken);

    /// <summary>
    /// Puts a group where it was in another cluster: as <see cref="SeekAsync"/>, and the entries of <paramref name="done"/> are never handed out.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled. It may be done in part.</exception>
    public async ValueTask<GroupAnswer> ResumeAsync(PartitionId partition, CursorName group, Offset position, ImmutableArray<OffsetRange> done, CancellationToken cancellationToken)
    {
        GroupAnswer change = await SeekAsync(partition, group, position, cancellationToken);
        IEnumerable<Offset> offsets = done.SelectMany(static range => Enumerable.Range(0, checked((int)range.Count)).Select(index => range.From + index));
        foreach (Offset[] some in offsets.Chunk(Limits.GroupReceiptsMax))
        {
            if (change.Fate != CursorFate.Done)
            {
                break;
            }

            ImmutableArray<DeliveryReceipt> receipts = [.. some.Select(offset => new DeliveryReceipt(partition.Number, offset, HandOutStamp.Last))];
            GroupSettlement settled = await AcknowledgeAsync(partition.Topic, group, receipts, cancellationToken);
            change = new GroupAnswer(settled.Fate, settled.Reason);
        }

        return change;
    }

    /// <summary>Where a group is.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public ValueTask<GroupAnswer> DescribeAsync(TopicId topic, CursorName group, CancellationToken cancellationToken) =>
        CallAsync(new GroupQuestion(GroupVerb.Describe, new GroupKey(topic, group)), cancellationToken);

    /// <summary>Forgets a group; also done when there is none.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled. The group may be gone.</exception>
    public ValueTask<GroupAnswer> DeleteAsync(TopicId topic, CursorName group, CancellationToken cancellationToken) =>
        CallAsync(new GroupQuestion(GroupVerb.Drop, new GroupKey(topic, group)), cancellationToken);

    /// <summary>The groups of a topic, of all owners, in the order of their characters; of none when one of them cannot be asked.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<GroupAnswer> ListAsync(TopicId topic, CancellationToken cancellationToken)
    {
        int shares = _route.View.State.FindTopic(CursorTopic.Name)?.Partitions.Length ?? 0;
        if (shares == 0)
        {
            return GroupAnswer.Unmoved("the cursor topic has not been created yet");
        }

        GroupAnswer[] answers = await Task.WhenAll(Enumerable.Range(0, shares).Select(share => CallAsync(
            new GroupQuestion(GroupVerb.List, new GroupKey(topic, default)) { Share = new PartitionNumber(share) }, cancellationToken).AsTask()));
        int failed = Array.FindIndex(answers, answer => answer.Fate != CursorFate.Done);
        return failed >= 0 ? answers[failed] : GroupAnswer.Done with { Names = [.. answers.SelectMany(answer => answer.Names).OrderBy(name => name.Value, StringComparer.Ordinal)] };
    }

    /// <summary>
    /// Before this node stops: consumers that wait here get what there is, or nothing, as if their time were over, and from here on none waits. Goes on until
    /// <paramref name="cancellationToken"/> is cancelled, which is how it ends; to be cancelled when no consumer is left.
    /// </summary>
    public Task EndWaitsAsync(CancellationToken cancellationToken) => _waits.EndAsync(cancellationToken);

    /// <summary>Ends what waits, as not done. Answers that are on their way end as unknown.</summary>
    public ValueTask DisposeAsync() => _gates.DisposeAsync();

    private async ValueTask<GroupSettlement> SettleAsync(GroupQuestion question, CancellationToken cancellationToken)
    {
        GroupAnswer answer = await CallAsync(question, cancellationToken);
        return new GroupSettlement(answer.Fate, [.. answer.Late.Where(late => late < question.Receipts.Length).Select(late => question.Receipts[late])], answer.Reason);
    }

    private ValueTask<GroupAnswer> CallAsync(GroupQuestion question, CancellationToken cancellationToken) =>
        new GroupCall(_route, _waits, question, cancellationToken).RunAsync(_gates, new GroupGate(question.Key, question.IsForEntries));
}
