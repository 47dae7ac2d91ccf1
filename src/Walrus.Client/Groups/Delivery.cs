using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>An entry delivered to a member of a native group.</summary>
internal sealed class Delivery
{
    private readonly IGroupRequests _client;
    private readonly string _topic;
    private readonly string _group;

    internal Delivery(IGroupRequests client, string topic, string group, DeliveredEntry entry, EntryData? data = null)
    {
        Data = data ?? new EntryData(entry.Payload);
        _client = client;
        _topic = topic;
        _group = group;
        Entry = entry;
    }

    /// <summary>The topic.</summary>
    public string Topic => _topic;

    /// <summary>The native group.</summary>
    public string Group => _group;

    /// <summary>
    /// The delivery as the broker sent it, including the receipt: the token that identifies this delivery when it is acknowledged.
    /// </summary>
    public DeliveredEntry Entry { get; }

    /// <summary>The entry's content. Has only the value unless <see cref="GroupOptions.IsWhole"/> is set.</summary>
    public EntryData Data { get; }

    /// <summary>The entry's value. The caller owns the memory.</summary>
    public ReadOnlyMemory<byte> Payload => Entry.Payload;

    /// <summary>The entry's partition, from 0.</summary>
    public int Partition => Entry.Partition;

    /// <summary>The entry's offset in its partition, from 0.</summary>
    public long Offset => Entry.Offset;

    /// <summary>
    /// How many times the entry has been delivered, starting at 1. Without queue configs, it restarts when the coordinator changes.
    /// </summary>
    public int Count => Entry.Count;

    /// <summary>
    /// True if the entry came from RECEIVE (at least once) and must be acknowledged. False if it came from TAKE (at most once).
    /// </summary>
    public bool IsToBeAcknowledged => Entry.Receipt != DeliveredEntry.NoReceipt;

    /// <summary>Acknowledges the entry, so that it is not redelivered. Returns false if it has already been redelivered.</summary>
    /// <exception cref="InvalidOperationException">The entry came from TAKE.</exception>
    /// <exception cref="WalrusException">The request failed. A retry is safe.</exception>
    public async Task<bool> AckAsync(CancellationToken cancellationToken = default) =>
        (await _client.AckAsync(_topic, _group, [Receipt], cancellationToken).ConfigureAwait(false)).Late.Count == 0;

    /// <summary>
    /// Releases the entry for redelivery after the group's backoff. Returns false if this consumer no longer holds it.
    /// </summary>
    /// <exception cref="InvalidOperationException">The entry came from TAKE.</exception>
    /// <exception cref="WalrusException">The request failed. A retry is safe.</exception>
    public async Task<bool> ReleaseAsync(CancellationToken cancellationToken = default) =>
        (await _client.ReleaseAsync(_topic, _group, [Receipt], cancellationToken).ConfigureAwait(false)).Late.Count == 0;

    /// <summary>Makes the entry a dead letter. Returns false if it has already been redelivered.</summary>
    /// <exception cref="InvalidOperationException">The entry came from TAKE.</exception>
    /// <exception cref="WalrusException">The request failed. A retry is safe.</exception>
    public Task<bool> RejectAsync(CancellationToken cancellationToken = default) => RejectAsync(reason: null, cancellationToken);

    /// <inheritdoc cref="RejectAsync(CancellationToken)"/>
    /// <param name="reason">The dead letter's message. The broker stores up to 512 bytes of it.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task<bool> RejectAsync(string? reason, CancellationToken cancellationToken) =>
        (await _client.RejectAsync(_topic, _group, [Receipt], reason, cancellationToken).ConfigureAwait(false)).Late.Count == 0;

    /// <summary>Resets the visibility timeout to <paramref name="visibility"/> from now. Returns false if it has already expired.</summary>
    /// <exception cref="InvalidOperationException">The entry came from TAKE.</exception>
    /// <exception cref="WalrusException">The request failed. A retry is safe.</exception>
    public async Task<bool> ExtendAsync(TimeSpan visibility, CancellationToken cancellationToken = default) =>
        (await _client.ExtendAsync(_topic, _group, [Receipt], visibility, cancellationToken).ConfigureAwait(false)).Late.Count == 0;

    private string Receipt => IsToBeAcknowledged
        ? Entry.Receipt
        : throw new InvalidOperationException(
            "The entry cannot be acknowledged or released: it was consumed with TAKE (at most once) and has no receipt.");
}
