using System.Collections.Concurrent;

namespace Walrus.EntityFrameworkCore.Outbox;

/// <summary>The smallest record that each topic has lately rejected for its size. A larger one would block its key. Thread-safe.</summary>
internal sealed class RejectedSizes
{
    // An operator may raise the limit. Until then, each retry of the rejected row renews what is known.
    private const long MaxAgeMs = 60_000;
    private const int TopicsMax = 1_000;

    private readonly ConcurrentDictionary<string, (long Bytes, long At)> _smallest = new(StringComparer.Ordinal);

    public void OnRejected(OutboxRecord row, long now)
    {
        if (_smallest.Count >= TopicsMax)
        {
            _smallest.Clear();
        }

        if (Find(row.Topic, now) is not { } known || row.Bytes <= known)
        {
            _smallest[row.Topic] = (row.Bytes, now);
        }
    }

    public void OnPublished(OutboxRecord row)
    {
        if (_smallest.TryGetValue(row.Topic, out var known) && row.Bytes >= known.Bytes)
        {
            _smallest.TryRemove(row.Topic, out _);
        }
    }

    public void Check(OutboxRecord record, long now)
    {
        if (Find(record.Topic, now) is { } rejected && record.Bytes >= rejected)
        {
            throw new ArgumentException(
                $"The record for {record.Topic} has {record.Bytes} bytes, and the broker has just rejected one of {rejected}. "
                    + "Make it smaller, or raise the topic's max.message.bytes.",
                nameof(record));
        }
    }

    private long? Find(string topic, long now) =>
        _smallest.TryGetValue(topic, out var known) && now - known.At < MaxAgeMs ? known.Bytes : null;
}
