using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Reads a partition with READ requests and prefetches the next block. Not thread-safe.</summary>
internal sealed class BlockReader(IReadRequests client, TopicName topic, int partition)
{
    private const int BytesFirst = 64 * 1024; // Start small for tailing readers. The size doubles with each read.

    private readonly Queue<FoundEntry> _found = new();
    private Task<(Offset Base, IReadOnlyList<BatchRecord> Records)?>? _coming;
    private int _segment;
    private int _bytes = BytesFirst;

    /// <summary>Returns the segment's first entry at or after <paramref name="at"/>, or null.</summary>
    /// <exception cref="BrokerTooOldException">The broker does not support READ.</exception>
    /// <exception cref="WalrusException">The request failed.</exception>
    public async ValueTask<FoundEntry?> TakeAsync(TopicId id, SegmentPosition at, CancellationToken cancellationToken)
    {
        if (at.Segment != _segment)
        {
            await DropAsync().ConfigureAwait(false);
            _segment = at.Segment;
        }

        while (true)
        {
            while (_found.TryDequeue(out FoundEntry found))
            {
                if (found.Next > at.Index)
                {
                    return found;
                }
            }

            Task<(Offset, IReadOnlyList<BatchRecord>)?> coming = _coming ?? AskAsync(id, at.Index, cancellationToken);
            _coming = null;
            if (await coming.ConfigureAwait(false) is not var (segmentBase, records))
            {
                return null;
            }

            foreach (BatchRecord record in records)
            {
                _found.Enqueue(FoundEntry.Of(record.Offset - segmentBase, record));
            }

            long next = records[^1].Offset - segmentBase + 1;
            if (next <= at.Index)
            {
                throw new ProtocolViolationException(
                    $"Invalid read response: the broker returned entries up to index {next - 1}, but index {at.Index} was requested.");
            }

            _bytes = Math.Min(_bytes * 2, Limits.ClientReadBlockBytesMax);
            _coming = AskAsync(id, next, cancellationToken);
        }
    }

    /// <summary>Discards prefetched entries and their errors. A persistent error recurs on the next read.</summary>
    public async ValueTask DropAsync()
    {
        _found.Clear();
        if (_coming is { } coming)
        {
            _coming = null;
            await ((Task)coming).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Task<(Offset Base, IReadOnlyList<BatchRecord> Records)?> AskAsync(
        TopicId id, long index, CancellationToken cancellationToken) =>
        client.ReadBlockAsync(topic, id, new SegmentNumber(_segment), index, partition, _bytes, cancellationToken);
}
