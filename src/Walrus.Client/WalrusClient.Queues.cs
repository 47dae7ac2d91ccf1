using Walrus.Protocol;

namespace Walrus.Client;

public sealed partial class WalrusClient
{
    /// <summary>The state that <see cref="WalrusHealthCheck"/> keeps for this client.</summary>
    internal ClientHealth Health { get; } = new();

    /// <summary>Shared by all queue consumers of this client, because a crash ends them all.</summary>
    internal IsolationGate Isolation { get; } = new();

    internal BlockedThreadWatch BlockedThreads { get; } = new();

    internal TimeProvider Time => _time;

    /// <summary>Null unless the client logs in with a password.</summary>
    internal string? User => _settings.Security.User;

    internal bool IsDisposed { get; private set; }

    /// <summary>Makes entries dead letters.</summary>
    /// <inheritdoc cref="AckAsync"/>
    internal Task<SettledReceipts> RejectAsync(
        string topic, string group, IReadOnlyList<string> receipts, CancellationToken cancellationToken = default) =>
        SettleAsync(RequestKind.Reject, topic, new() { Group = GroupOf(group), Receipts = Checked(receipts) }, cancellationToken);

    /// <summary>Returns the queue configs that are set for a group.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task<IReadOnlyDictionary<string, string>> GetGroupConfigsAsync(string group, CancellationToken cancellationToken = default) =>
        ConfigsAsync(new GroupConfigsRequest(group), cancellationToken);

    /// <summary>Changes a group's queue configs, and returns those that are then set. A null value restores the default.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    public Task<IReadOnlyDictionary<string, string>> ConfigureGroupAsync(
        string group, IReadOnlyDictionary<string, string?> configs, CancellationToken cancellationToken = default) =>
        ConfigsAsync(new ConfigureGroupRequest(group, configs), cancellationToken);

    /// <summary>Creates whatever a queue lacks of its topic, its dead-letter topic, the default configs and its offsets.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    public Task CreateQueueAsync(string topic, string group, int partitions = 1, CancellationToken cancellationToken = default) =>
        AdminAsync(new CreateQueueRequest(topic, group, partitions), cancellationToken);

    internal async Task<DeclaredQueueDocument> DeclareQueueAsync(DeclareQueueRequest request, CancellationToken cancellationToken) =>
        ParseDocument(await AdminAsync(request, cancellationToken).ConfigureAwait(false), ProtocolJson.Default.DeclaredQueueDocument);

    /// <summary>Returns the number of a queue's open dead letters, and the records that await a retry.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<QueueStatusDocument> DescribeQueueAsync(
        string topic, string group, CancellationToken cancellationToken = default) =>
        ParseDocument(
            await AdminAsync(new QueueStatusRequest(topic, group), cancellationToken).ConfigureAwait(false),
            ProtocolJson.Default.QueueStatusDocument);

    /// <summary>Ends the backoff of a failed record, or makes it a dead letter now.</summary>
    /// <exception cref="WalrusException">The request failed, or the record does not await a retry.</exception>
    internal Task UnblockRecordAsync(UnblockRecordRequest request, CancellationToken cancellationToken = default) =>
        AdminAsync(request, cancellationToken);

    /// <summary>Stops or resumes the deliveries of a group's queues, in all topics. Running handlers finish.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task SetGroupPausedAsync(string group, bool isPaused, CancellationToken cancellationToken = default) =>
        ConfigureGroupAsync(
            group,
            new Dictionary<string, string?>(StringComparer.Ordinal) { ["walrus.share.paused"] = isPaused ? "true" : null },
            cancellationToken);

    Task<SettledReceipts> IGroupRequests.RejectAsync(
        string topic, string group, IReadOnlyList<string> receipts, string? reason, CancellationToken cancellationToken)
    {
        GroupRequest request = new() { Group = GroupOf(group), Receipts = Checked(receipts), Reason = reason };
        return SettleAsync(RequestKind.Reject, topic, request, cancellationToken);
    }

    /// <summary>Releases records that were not processed. Their deliveries do not count as attempts.</summary>
    internal Task<SettledReceipts> ReleaseUnusedAsync(
        string topic, string group, IReadOnlyList<string> receipts, CancellationToken cancellationToken)
    {
        GroupRequest request = new() { Group = GroupOf(group), Receipts = Checked(receipts), IsUnused = true };
        return SettleAsync(RequestKind.Release, topic, request, cancellationToken);
    }

    /// <summary>Releases or rejects a record that has failed. A <paramref name="delay"/> replaces the group's backoff.</summary>
    internal Task<SettledReceipts> FailAsync(RequestKind kind, Delivery delivery, TimeSpan? delay, string? reason, string? error)
    {
        GroupRequest request = new()
        {
            Group = GroupOf(delivery.Group),
            Receipts = [delivery.Entry.Receipt],
            Delay = delay is { } time ? TimeSpan.FromMilliseconds(Math.Ceiling(time.TotalMilliseconds)) : null,
            Reason = reason,
            Error = error,
        };
        return SettleAsync(kind, delivery.Topic, request, CancellationToken.None);
    }

    /// <summary>Renews the locks of suspect records, and reports that they now run alone.</summary>
    internal Task<SettledReceipts> RunAloneAsync(
        string topic, string group, IReadOnlyList<string> receipts, TimeSpan visibility, CancellationToken cancellationToken)
    {
        GroupRequest request = new() { Group = GroupOf(group), Receipts = Checked(receipts), Visibility = visibility, RunsAlone = true };
        return SettleAsync(RequestKind.Extend, topic, request, cancellationToken);
    }

    private async Task<IReadOnlyDictionary<string, string>> ConfigsAsync(AdminRequest request, CancellationToken cancellationToken) =>
        ParseDocument(await AdminAsync(request, cancellationToken).ConfigureAwait(false), ProtocolJson.Default.GroupConfigsDocument)
            .Configs;
}
