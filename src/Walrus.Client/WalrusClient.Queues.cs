using System.ComponentModel;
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

    internal bool IsDisposed { get; private set; }

    /// <summary>Sends entries to the group's dead-letter topic, or drops them if there is none. Needs format level 3.</summary>
    /// <inheritdoc cref="AckAsync"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<SettledReceipts> RejectAsync(
        string topic, string group, IReadOnlyList<string> receipts, CancellationToken cancellationToken = default) =>
        SettleAsync(RequestKind.Reject, topic, new() { Group = GroupOf(group), Receipts = Checked(receipts) }, cancellationToken);

    /// <summary>Returns the queue configs that are set for a group.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    public Task<IReadOnlyDictionary<string, string>> GetGroupConfigsAsync(string group, CancellationToken cancellationToken = default) =>
        ConfigsAsync(new GroupConfigsRequest(group), cancellationToken);

    /// <summary>Changes a group's queue configs, and returns those that are then set. A null value restores the default.</summary>
    /// <exception cref="WalrusException">The request failed, or the cluster is below format level 3.</exception>
    public Task<IReadOnlyDictionary<string, string>> ConfigureGroupAsync(
        string group, IReadOnlyDictionary<string, string?> configs, CancellationToken cancellationToken = default) =>
        ConfigsAsync(new ConfigureGroupRequest(group, configs), cancellationToken);

    /// <summary>
    /// Appends the records that the broker has dead-lettered for a group to their topic again. After an interruption, the next call
    /// resumes and may duplicate some records.
    /// </summary>
    /// <exception cref="WalrusException">The request failed, or the group has no dead-letter topic.</exception>
    public async Task<DeadLetterRetryDocument> RetryDeadLettersAsync(
        string topic, string group, CancellationToken cancellationToken = default)
    {
        DeadLetterRetryDocument total = new(0, 0);
        do
        {
            DeadLetterRetryDocument step = ParseDocument(
                await AdminAsync(new RetryDeadLettersRequest(topic, group, total.Until), cancellationToken).ConfigureAwait(false),
                ProtocolJson.Default.DeadLetterRetryDocument);
            total = step with { Republished = total.Republished + step.Republished, Missing = total.Missing + step.Missing };
        }
        while (total.Until is not null);
        return total;
    }

    async Task<SettledReceipts> IGroupRequests.RejectAsync(
        string topic, string group, IReadOnlyList<string> receipts, string? reason, CancellationToken cancellationToken)
    {
        GroupRequest request = new() { Group = GroupOf(group), Receipts = Checked(receipts), Reason = reason };
        try
        {
            return await SettleAsync(RequestKind.Reject, topic, request, cancellationToken).ConfigureAwait(false);
        }
        catch (ServerErrorException older) when (reason is not null && older.Code == ServerErrorCode.InvalidRequest)
        {
            // An older broker takes the reason for a malformed receipt.
            return await RejectAsync(topic, group, receipts, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Releases records that were not processed. From format level 4, their deliveries do not count as attempts.</summary>
    internal async Task<SettledReceipts> ReleaseUnusedAsync(
        string topic, string group, IReadOnlyList<string> receipts, CancellationToken cancellationToken)
    {
        GroupRequest request = new() { Group = GroupOf(group), Receipts = Checked(receipts), IsUnused = true };
        try
        {
            return await SettleAsync(RequestKind.Release, topic, request, cancellationToken).ConfigureAwait(false);
        }
        catch (ServerErrorException older) when (older.Code == ServerErrorCode.InvalidRequest)
        {
            return await ReleaseAsync(topic, group, receipts, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Releases a record, which returns after the delay. Below format level 5, the group's backoff follows the delay.</summary>
    internal async Task<SettledReceipts> ReleaseAfterAsync(Delivery delivery, TimeSpan delay)
    {
        TimeSpan rounded = TimeSpan.FromMilliseconds(Math.Ceiling(delay.TotalMilliseconds));
        GroupRequest request = new() { Group = GroupOf(delivery.Group), Receipts = [delivery.Entry.Receipt], Delay = rounded };
        try
        {
            return await SettleAsync(RequestKind.Release, delivery.Topic, request, CancellationToken.None).ConfigureAwait(false);
        }
        catch (ServerErrorException older) when (older.Code == ServerErrorCode.InvalidRequest)
        {
            TimeSpan visibility = rounded < Limits.GroupVisibilityMin ? Limits.GroupVisibilityMin : rounded;
            return await ExtendAsync(delivery.Topic, delivery.Group, request.Receipts, visibility).ConfigureAwait(false);
        }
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
