using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;

namespace Walrus.Broker.Frontends.Kafka.Shares;

/// <summary>
/// What one share consumer fetches through one node. Fetches run one at a time, through <see cref="FetchAsync"/>, and only they change the
/// session's partitions and memory. Acknowledgements can run beside them, so that a long poll does not delay them.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, and late requests still read its token.")]
internal sealed class ShareSession(ShareSessionKey key, QueueRouter groups, FetchSessionBudget budget)
{
    private const int SessionBytes = 1_024;

    private readonly AsyncFifoLock _turn = new();
    private readonly CancellationTokenSource _closing = new();
    private volatile ImmutableSortedDictionary<Guid, SessionQueue> _queues = ImmutableSortedDictionary<Guid, SessionQueue>.Empty;
    private int _epoch;
    private long _bytes;
    private LastAttempt? _lastAttempt;

    public ShareSessionKey Key => key;

    public CursorName Group { get; } = new(key.Group);

    /// <summary>Identifies the member at the queues. Each broker derives the same nonzero number.</summary>
    public long Member { get; } = (BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(key.MemberId))) >>> 4) | 1;

    public IReadOnlyDictionary<Guid, SessionQueue> Queues => _queues;

    /// <summary>Cancelled when the session begins to close, which ends its long poll.</summary>
    public CancellationToken Closing => _closing.Token;

    /// <summary>Returns false unless <paramref name="epoch"/> is the next epoch. The caller serializes these calls.</summary>
    public bool TryAdvance(int epoch)
    {
        bool isNext = epoch == (_epoch % int.MaxValue) + 1;
        _epoch = isNext ? epoch : _epoch;
        return isNext;
    }

    /// <summary>Runs <paramref name="fetch"/> after the session's earlier fetches.</summary>
    public Task<T> FetchAsync<T>(Func<Task<T>> fetch) => _turn.RunAsync(fetch);

    /// <summary>Returns the topic's queue. If the session lacks the topic, returns a queue that holds no records.</summary>
    public SessionQueue FindQueue(TopicMetadata topic) =>
        Queues.GetValueOrDefault(topic.Uuid.Value) ?? new SessionQueue(new(topic.Id, Group), Member, groups);

    public SessionQueue QueueOf(TopicMetadata topic)
    {
        SessionQueue queue = FindQueue(topic);
        _queues = _queues.SetItem(topic.Uuid.Value, queue);
        return queue;
    }

    /// <summary>Reserves memory for the session, and for the receipts of <paramref name="records"/> more records.</summary>
    public bool TryReserve(int records)
    {
        long bytes = SessionBytes + (2L * key.MemberId.Length) + (records * StateBudgets.DeliveryBytes)
            + Queues.Values.Sum(static one => one.Bytes);
        bool fits = budget.TryResize(_bytes, bytes, protectsExisting: true);
        _bytes = fits ? bytes : _bytes;
        return fits;
    }

    public Task RemoveAsync(Guid topic)
    {
        SessionQueue? queue = _queues.GetValueOrDefault(topic);
        _queues = _queues.Remove(topic);
        return queue?.CloseAsync() ?? Task.CompletedTask;
    }

    /// <inheritdoc cref="LastAttempt.TryBeginAsync"/>
    public async Task<bool> TryBeginLastAttemptAsync(SessionQueue queue, DeliveryReceipt receipt, QueueSettings settings, TimeProvider time)
    {
        LastAttempt attempt = new(queue, receipt, Member, settings, groups);
        bool hasBegun = await attempt.TryBeginAsync(time);
        if (hasBegun)
        {
            Volatile.Write(ref _lastAttempt, attempt);
        }

        return hasBegun;
    }

    public async Task UpdateLastAttemptAsync(TimeSpan now)
    {
        if (Volatile.Read(ref _lastAttempt) is { } attempt && !await attempt.UpdateAsync(now))
        {
            _ = Interlocked.CompareExchange(ref _lastAttempt, null, attempt);
        }
    }

    /// <summary>Releases the session's records once its fetches have ended. Idempotent.</summary>
    public async Task CloseAsync()
    {
        await _closing.CancelAsync();
        _ = await _turn.RunAsync(async () =>
        {
            _ = budget.TryResize(_bytes, 0);
            _bytes = 0;
            await Task.WhenAll(Queues.Keys.Select(RemoveAsync));
            await UpdateLastAttemptAsync(TimeSpan.MaxValue);
            return true;
        });
    }
}
