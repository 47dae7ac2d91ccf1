using Walrus.Client;

namespace Walrus.EntityFrameworkCore.Outbox;

/// <summary>What became of some rows of one key. The first <paramref name="Published"/> are acknowledged.</summary>
/// <param name="Rows">The rows, in order.</param>
/// <param name="Published">The number of acknowledged rows.</param>
/// <param name="Failure">Why the next row was not, or null if it was not tried to the end.</param>
internal sealed record KeyResult(OutboxRecord[] Rows, int Published, Exception? Failure);

/// <summary>The keys whose rows are on their way to the broker. Each proceeds on its own. Not thread-safe.</summary>
internal sealed class KeySends(RecordProducer producer, CancellationToken abandon)
{
    private const int KeysMax = 1_500;
    private const int BytesMax = 16 << 20;

    private readonly Dictionary<long, (Task<KeyResult> Result, long Bytes)> _sends = [];
    private long _bytes;

    public bool IsEmpty => _sends.Count == 0;

    public bool HasRoom => _sends.Count < KeysMax && _bytes < BytesMax;

    public List<long> ListKeys() => [.. _sends.Keys];

    public Task WhenAll() => Task.WhenAll(_sends.Values.Select(static send => send.Result));

    /// <summary>Starts to send rows of keys that are not on their way yet. Completes when all of them have a result.</summary>
    public Task Start(IEnumerable<OutboxRecord> rows)
    {
        List<Task> started = [];
        foreach (IGrouping<long, OutboxRecord> key in rows.GroupBy(static row => row.KeyHash))
        {
            Task<KeyResult> result = SendAsync([.. key]);
            long bytes = key.Sum(static row => row.Bytes);
            _sends.Add(key.Key, (result, bytes));
            _bytes += bytes;
            started.Add(result);
        }

        return Task.WhenAll(started);
    }

    public async Task<KeyResult[]> TakeFinishedAsync()
    {
        List<Task<KeyResult>> finished = [];
        foreach ((long key, (Task<KeyResult> result, long bytes)) in _sends.Where(static send => send.Value.Result.IsCompleted).ToArray())
        {
            _sends.Remove(key);
            _bytes -= bytes;
            finished.Add(result);
        }

        return await Task.WhenAll(finished);
    }

    private async Task<KeyResult> SendAsync(OutboxRecord[] rows)
    {
        int published = 0;
        try
        {
            while (published < rows.Length)
            {
                // The producer keeps the order only within a partition.
                OutboxRecord first = rows[published];
                IEnumerable<SerializedRecord> run = rows.Skip(published)
                    .TakeWhile(row => row.Partition == first.Partition && row.DeliverAt == first.DeliverAt)
                    .Select(OutboxRows.ToRecord);
                foreach (Task put in await producer.ProduceInOrderAsync(new TopicName(first.Topic), run).WaitAsync(abandon))
                {
                    await put.WaitAsync(abandon);
                    published++;
                }
            }

            return new KeyResult(rows, published, Failure: null);
        }
        catch (Exception failure)
        {
            return new KeyResult(rows, published, abandon.IsCancellationRequested ? null : failure);
        }
    }
}
