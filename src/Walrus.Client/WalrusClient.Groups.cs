using Walrus.Client.Telemetry;
using Walrus.Protocol;

namespace Walrus.Client;

public sealed partial class WalrusClient : IGroupRequests
{
    private const int BatchEntriesDefault = 16;

    /// <summary>
    /// Consumes for a group with at-least-once delivery. Acknowledge each entry with <see cref="Delivery.AckAsync"/>, or it is redelivered
    /// after its visibility timeout. A new group starts at the log start. Uses a dedicated connection.
    /// </summary>
    /// <param name="topic">A registered topic.</param>
    /// <param name="group">1 to 249 bytes without white space and control characters, not beginning with <c>__walrus_</c>.</param>
    /// <param name="options">The options, or null for the defaults.</param>
    /// <param name="cancellationToken">Ends the stream. Unread deliveries are released.</param>
    /// <exception cref="ArgumentException">A name or an option is out of its range.</exception>
    /// <exception cref="WalrusException">
    /// The request failed. Transient failures are retried for <see cref="GroupOptions.RetryFor"/>.
    /// </exception>
    internal IAsyncEnumerable<Delivery> ReceiveAsync(
        string topic, string group, GroupOptions? options = null, CancellationToken cancellationToken = default) =>
        ConsumeGroupAsync(RequestKind.Receive, topic, group, options ?? new GroupOptions(), cancellationToken);

    /// <summary>Consumes for a group with at-most-once delivery: the group advances before the entry is returned.</summary>
    /// <param name="topic">A registered topic.</param>
    /// <param name="group">The group.</param>
    /// <param name="options">The options, or null for the defaults.</param>
    /// <param name="cancellationToken">
    /// Ends the stream after the entries in flight have arrived. The wait for them is limited to 200 milliseconds when
    /// following, and to 2 seconds otherwise.
    /// </param>
    /// <inheritdoc cref="ReceiveAsync"/>
    internal IAsyncEnumerable<Delivery> TakeAsync(
        string topic, string group, GroupOptions? options = null, CancellationToken cancellationToken = default) =>
        ConsumeGroupAsync(RequestKind.Take, topic, group, options ?? new GroupOptions(), cancellationToken);

    /// <summary>Receives one batch of entries that must be acknowledged. The batch may be empty.</summary>
    /// <param name="topic">A registered topic.</param>
    /// <param name="group">The group.</param>
    /// <param name="entriesMax">1 to 1,000.</param>
    /// <param name="visibility">The visibility timeout. Default: 30 seconds.</param>
    /// <param name="wait">
    /// The long-poll duration, at most 10 seconds. The client also caps it at half the request timeout. A waiting
    /// poll delays all later responses on this client.
    /// </param>
    /// <param name="cancellationToken">Stops the wait; delivered entries are redelivered after their visibility timeout.</param>
    /// <exception cref="ArgumentException">An argument is out of range.</exception>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task<IReadOnlyList<Delivery>> ReceiveBatchAsync(
        string topic,
        string group,
        int entriesMax,
        TimeSpan? visibility = null,
        TimeSpan wait = default,
        CancellationToken cancellationToken = default) =>
        ReadBatchAsync(RequestKind.Receive, topic, RequestOf(group, entriesMax, visibility, wait), cancellationToken);

    /// <summary>Consumes one batch of entries at most once. The batch may be empty.</summary>
    /// <param name="topic">A registered topic.</param>
    /// <param name="group">The group.</param>
    /// <param name="entriesMax">1 to 1,000.</param>
    /// <param name="wait">
    /// The long-poll duration, at most 10 seconds. The client also caps it at half the request timeout. A waiting
    /// poll delays all later responses on this client.
    /// </param>
    /// <param name="cancellationToken">Stops the wait; entries may have been taken.</param>
    /// <exception cref="ArgumentException">An argument is out of range.</exception>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task<IReadOnlyList<Delivery>> TakeBatchAsync(
        string topic, string group, int entriesMax = 1, TimeSpan wait = default, CancellationToken cancellationToken = default) =>
        ReadBatchAsync(RequestKind.Take, topic, RequestOf(group, entriesMax, null, wait), cancellationToken);

    /// <summary>
    /// Acknowledges entries, so that they are not redelivered. Idempotent. The result lists the receipts that had no effect because the
    /// entry was already redelivered or the group was reset.
    /// </summary>
    /// <param name="topic">A registered topic.</param>
    /// <param name="group">The group.</param>
    /// <param name="receipts">
    /// The receipts (delivery tokens) from <see cref="Delivery.Entry"/>: 1 to 1,000 of them.
    /// </param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task<SettledReceipts> AckAsync(
        string topic, string group, IReadOnlyList<string> receipts, CancellationToken cancellationToken = default) =>
        SettleAsync(RequestKind.Ack, topic, new GroupRequest { Group = GroupOf(group), Receipts = Checked(receipts) }, cancellationToken);

    /// <summary>Releases entries for redelivery after the group's backoff, which is zero by default.</summary>
    /// <inheritdoc cref="AckAsync"/>
    internal Task<SettledReceipts> ReleaseAsync(
        string topic, string group, IReadOnlyList<string> receipts, CancellationToken cancellationToken = default) =>
        SettleAsync(
            RequestKind.Release, topic, new GroupRequest { Group = GroupOf(group), Receipts = Checked(receipts) }, cancellationToken);

    /// <summary>Resets the entries' visibility timeout to <paramref name="visibility"/> from now.</summary>
    /// <inheritdoc cref="AckAsync"/>
    internal Task<SettledReceipts> ExtendAsync(
        string topic, string group, IReadOnlyList<string> receipts, TimeSpan visibility, CancellationToken cancellationToken = default)
    {
        new GroupOptions { Visibility = visibility }.Check();
        GroupRequest request = new() { Group = GroupOf(group), Receipts = Checked(receipts), Visibility = visibility };
        return SettleAsync(RequestKind.Extend, topic, request, cancellationToken);
    }

    /// <summary>Resets a group's offsets and discards its in-flight deliveries. Creates the group if needed.</summary>
    /// <param name="topic">A registered topic.</param>
    /// <param name="group">The group.</param>
    /// <param name="place">Where to move the group: the log start, the log end or an offset.</param>
    /// <param name="offset">The offset, for <see cref="SeekPlace.Offset"/>; at most the partition's end.</param>
    /// <param name="partition">The partition, or null for all. An offset requires it if the topic has several.</param>
    /// <param name="cancellationToken">Stops the wait; the request may still take effect.</param>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task SeekGroupAsync(
        string topic, string group, SeekPlace place, long offset = 0, int? partition = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfNegative(partition ?? 0, nameof(partition));
        GroupRequest request = new() { Group = GroupOf(group), Place = place, Offset = offset, Partition = partition };
        return Submit(_pipeline.Rent().AsGroup(RequestKind.Seek, NameOf(topic), request), cancellationToken).AsTask().AsTask();
    }

    /// <summary>Returns a group's offsets and lag.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<GroupDocument> GroupAsync(string topic, string group, CancellationToken cancellationToken = default) =>
        ParseDocument(
            await AskGroupAsync(RequestKind.Group, topic, group, cancellationToken).ConfigureAwait(false),
            ProtocolJson.Default.GroupDocument);

    /// <summary>Deletes a group. Succeeds if the group does not exist.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task ForgetGroupAsync(string topic, string group, CancellationToken cancellationToken = default) => Submit(
        _pipeline.Rent().AsGroup(RequestKind.Forget, NameOf(topic), new GroupRequest { Group = GroupOf(group) }), cancellationToken)
            .AsTask().AsTask();

    Task<SettledReceipts> IGroupRequests.AckAsync(
        string topic, string group, IReadOnlyList<string> receipts, CancellationToken cancellationToken) =>
        AckAsync(topic, group, receipts, cancellationToken);

    Task<SettledReceipts> IGroupRequests.ReleaseAsync(
        string topic, string group, IReadOnlyList<string> receipts, CancellationToken cancellationToken) =>
        ReleaseAsync(topic, group, receipts, cancellationToken);

    Task<SettledReceipts> IGroupRequests.ExtendAsync(
        string topic, string group, IReadOnlyList<string> receipts, TimeSpan visibility, CancellationToken cancellationToken) =>
        ExtendAsync(topic, group, receipts, visibility, cancellationToken);

    IGroupRequests IGroupRequests.CreateDedicated() => new WalrusClient(_settings);

    async Task<IReadOnlyList<DeliveredEntry>> IGroupRequests.ReadGroupAsync(
        RequestKind kind, string topic, GroupRequest request, CancellationToken cancellationToken)
    {
        byte[] answer =
            await Submit(_pipeline.Rent().AsGroup(kind, NameOf(topic), request), cancellationToken).AsJsonTask().ConfigureAwait(false);
        IReadOnlyList<DeliveredEntry> entries = answer.Length == 0 ? [] : DeliveredEntries.TryParse(answer)
            ?? throw new ProtocolViolationException($"The broker's response to {RequestKinds.WordOf(kind)} is malformed.");
        ClientTelemetry.Received(topic, request.Group.Value, entries.Count);
        return entries;
    }

    private static IReadOnlyList<string> Checked(IReadOnlyList<string> receipts)
    {
        ArgumentNullException.ThrowIfNull(receipts);
        bool isGood = receipts.Count is > 0 and <= QueueLimits.ReceiptsMax
            && receipts.All(receipt =>
                receipt.Length is > 0 and <= QueueLimits.ReceiptCharsMax && receipt.All(static letter => letter is > ' ' and < (char)127));
        return isGood
            ? receipts
            : throw new ArgumentException(
                $"Pass 1 to {QueueLimits.ReceiptsMax} receipts, each taken unchanged from a delivery.", nameof(receipts));
    }

    private GroupRequest RequestOf(string group, int entriesMax, TimeSpan? visibility, TimeSpan wait)
    {
        GroupOptions options = new() { BatchEntries = entriesMax, Wait = wait };
        options = visibility is { } time ? options with { Visibility = time } : options;
        options.Check();
        ArgumentOutOfRangeException.ThrowIfGreaterThan(wait, QueueLimits.WaitMax);
        return new GroupRequest { Group = GroupOf(group), EntriesMax = entriesMax, Visibility = options.Visibility, Wait = Bounded(wait) };
    }

    /// <summary>
    /// Caps a long poll at half the request timeout, so that the broker does not deliver entries after the client has timed out.
    /// </summary>
    private TimeSpan Bounded(TimeSpan wait)
    {
        TimeSpan half = _settings.RequestTimeout / 2;
        return wait < half ? wait : half;
    }

    /// <summary>Caps a follower's long poll, so that an idle consumer gets a response before it would probe its node.</summary>
    private TimeSpan FollowerWait(TimeSpan wanted)
    {
        TimeSpan wait = wanted < QueueLimits.WaitMax ? wanted : QueueLimits.WaitMax;
        if (_settings.SilenceTimeout == Timeout.InfiniteTimeSpan)
        {
            return wait;
        }

        TimeSpan unprobed = _settings.SilenceTimeout / SilencePolicy.TicksPerTimeout * SilencePolicy.LongPollTicks;
        return wait < unprobed ? wait : unprobed;
    }

    private async Task<IReadOnlyList<Delivery>> ReadBatchAsync(
        RequestKind kind, string topic, GroupRequest request, CancellationToken cancellationToken)
    {
        IReadOnlyList<DeliveredEntry> entries =
            await ((IGroupRequests)this).ReadGroupAsync(kind, topic, request, cancellationToken).ConfigureAwait(false);
        return [.. entries.Select(entry => new Delivery(this, topic, request.Group.Value, entry))];
    }

    private static CursorName GroupOf(string group)
    {
        ArgumentNullException.ThrowIfNull(group);
        return new CursorName(group);
    }

    private IAsyncEnumerable<Delivery> ConsumeGroupAsync(
        RequestKind kind, string topic, string group, GroupOptions options, CancellationToken cancellationToken)
    {
        (GroupConsumer consumer, GroupRequest request) = CreateConsumer(kind, group, options);
        return consumer.ConsumeAsync(NameOf(topic).Value, request, cancellationToken);
    }

    internal (GroupConsumer Consumer, GroupRequest Request) CreateConsumer(RequestKind kind, string group, GroupOptions options)
    {
        options.Check();
        TimeSpan wait = options.Follow ? FollowerWait(options.Wait) : TimeSpan.Zero;
        GroupRequest request = new()
        {
            Group = GroupOf(group),
            EntriesMax = options.BatchEntries ?? (kind == RequestKind.Take ? 1 : BatchEntriesDefault),
            Visibility = options.Visibility,
            Wait = Bounded(wait),
        };
        return (new GroupConsumer(this, _settings, kind, options), request);
    }

    private async Task<SettledReceipts> SettleAsync(
        RequestKind kind, string topic, GroupRequest request, CancellationToken cancellationToken)
    {
        byte[] answer =
            await Submit(_pipeline.Rent().AsGroup(kind, NameOf(topic), request), cancellationToken).AsJsonTask().ConfigureAwait(false);
        return SettledReceipts.TryParse(answer)
            ?? throw new ProtocolViolationException($"The broker's response to {RequestKinds.WordOf(kind)} is malformed.");
    }

    private Task<byte[]> AskGroupAsync(RequestKind kind, string topic, string? group, CancellationToken cancellationToken)
    {
        GroupRequest request = group is null ? new GroupRequest() : new GroupRequest { Group = GroupOf(group) };
        return Submit(_pipeline.Rent().AsGroup(kind, NameOf(topic), request), cancellationToken).AsJsonTask().AsTask();
    }
}
