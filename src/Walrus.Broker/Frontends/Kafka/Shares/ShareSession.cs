using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Shares;

/// <summary>Keeps a connection's share session. A connection runs one share request at a time.</summary>
internal sealed class ShareSessionHolder
{
    public ShareSession? Current { get; set; }

    /// <summary>Closes the session, and releases its records.</summary>
    public Task CloseAsync()
    {
        (ShareSession? session, Current) = (Current, null);
        return session?.CloseAsync() ?? Task.CompletedTask;
    }
}

/// <summary>What one share consumer fetches through one connection. Not thread-safe.</summary>
internal sealed class ShareSession(CursorName group, string memberId, ConsumerGroups groups, FetchSessionBudget budget)
{
    private const int SessionBytes = 1_024;

    private int _epoch;
    private long _bytes;
    private LastAttempt? _lastAttempt;

    public CursorName Group => group;

    public string MemberId => memberId;

    /// <summary>Identifies the member at the queues. Each broker derives the same nonzero number.</summary>
    public long Member { get; } = (BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(memberId))) >>> 4) | 1;

    public Dictionary<Guid, SessionQueue> Queues { get; } = [];

    /// <summary>The epoch that the next request must have.</summary>
    public int NextEpoch => (_epoch % int.MaxValue) + 1;

    public void Advance(ShareFetchRequest request) => _epoch = request.Epoch;

    public SessionQueue QueueOf(TopicMetadata topic) =>
        Queues[topic.Uuid.Value] = Queues.GetValueOrDefault(topic.Uuid.Value) ?? new SessionQueue(new(topic.Id, group), Member, groups);

    /// <summary>Reserves memory for the session, and for the receipts of <paramref name="records"/> more records.</summary>
    public bool TryReserve(int records)
    {
        long bytes = SessionBytes + (2L * memberId.Length) + (records * StateBudgets.DeliveryBytes)
            + Queues.Values.Sum(static one => one.Bytes);
        bool fits = budget.TryResize(_bytes, bytes, protectsExisting: true);
        _bytes = fits ? bytes : _bytes;
        return fits;
    }

    public Task RemoveAsync(Guid topic) =>
        Queues.Remove(topic, out SessionQueue? queue) ? queue.ForgetAsync(static _ => true) : Task.CompletedTask;

    /// <inheritdoc cref="LastAttempt.TryBeginAsync"/>
    public async Task<bool> TryBeginLastAttemptAsync(SessionQueue queue, DeliveryReceipt receipt, QueueSettings settings, TimeProvider time)
    {
        LastAttempt attempt = new(queue, receipt, Member, settings, groups);
        _lastAttempt = await attempt.TryBeginAsync(time) ? attempt : _lastAttempt;
        return _lastAttempt == attempt;
    }

    public async Task UpdateLastAttemptAsync(TimeSpan now) =>
        _lastAttempt = _lastAttempt is { } attempt && await attempt.UpdateAsync(now) ? attempt : null;

    public async Task CloseAsync()
    {
        _ = budget.TryResize(_bytes, 0);
        await Task.WhenAll(Queues.Keys.ToArray().Select(RemoveAsync));
        await UpdateLastAttemptAsync(TimeSpan.MaxValue);
    }
}
