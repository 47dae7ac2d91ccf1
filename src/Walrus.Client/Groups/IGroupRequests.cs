using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>The individual broker requests that a group consumer needs from the client.</summary>
internal interface IGroupRequests : IReadRequests, IAsyncDisposable
{
    /// <summary>Creates a client with the same options and its own connection. The caller disposes it.</summary>
    IGroupRequests CreateDedicated();

    void TryAnotherServer();

    Task<IReadOnlyList<DeliveredEntry>> ReadGroupAsync(
        RequestKind kind, string topic, GroupRequest request, CancellationToken cancellationToken);

    Task<SettledReceipts> AckAsync(
        string topic, string group, IReadOnlyList<string> receipts, CancellationToken cancellationToken = default);

    Task<SettledReceipts> ReleaseAsync(
        string topic, string group, IReadOnlyList<string> receipts, CancellationToken cancellationToken = default);

    Task<SettledReceipts> RejectAsync(
        string topic, string group, IReadOnlyList<string> receipts, string? reason, CancellationToken cancellationToken);

    Task<SettledReceipts> ExtendAsync(
        string topic, string group, IReadOnlyList<string> receipts, TimeSpan visibility, CancellationToken cancellationToken = default);
}
