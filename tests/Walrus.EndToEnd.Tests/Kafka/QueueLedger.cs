using System.Collections.Concurrent;

namespace Walrus.EndToEnd.Tests.Kafka;

/// <summary>The numbered jobs that a queue's consumers have accepted. Times are in Unix milliseconds. Thread-safe.</summary>
internal sealed class QueueLedger
{
    private readonly ConcurrentDictionary<int, long> _lastRequested = [];
    private readonly ConcurrentDictionary<int, long> _firstConfirmed = [];

    public static long Now => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    public int ConfirmedCount => _firstConfirmed.Count;

    /// <summary>The jobs that were delivered again after a confirmed accept.</summary>
    public IEnumerable<int> Returned => _lastRequested.Keys.Where(job => _lastRequested[job] > ConfirmedAt(job));

    /// <summary>Notes an accept before it is sent. <paramref name="requestedAt"/> is no later than the delivery.</summary>
    public void Accept(int job, long requestedAt) =>
        _lastRequested.AddOrUpdate(job, requestedAt, (_, known) => Math.Max(known, requestedAt));

    public void Confirm(int job, long at) => _firstConfirmed.AddOrUpdate(job, at, (_, known) => Math.Min(known, at));

    public bool IsAccepted(int job) => _lastRequested.ContainsKey(job);

    public long? ConfirmedAt(int job) => _firstConfirmed.TryGetValue(job, out long at) ? at : null;
}
