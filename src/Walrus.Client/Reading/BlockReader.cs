using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Reads a partition's entries in blocks of many: the next one is on its way while one is handed out. Not for concurrent use.</summary>
internal sealed class BlockReader(IReadRequests client, TopicName topic, int partition)
{
    private const int BytesFirst = 64 * 1024; // At the tail there is little, and a reader that goes on gets more each time.

    private readonly Queue<FoundEntry> _found = new();
    private Task<(Offset Base, IReadOnlyList<BatchRecord> Records)?>? _coming;
    private int _segment;
    private int _bytes = BytesFirst;

    /// <summary>The first entry at <paramref name="at"/> or behind it in its segment; null when there is none.</summary>
    /// <exception cref="BrokerTooOldException">The broker gives single entries only.</exception>
    /// <exception cref="WalrusException">See the client's remarks.</exception>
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
                throw new ProtocolViolationException($"The broker gave entries up to index {next - 1}, and {at.Index} was asked for.");
            }

            _bytes = Math.Min(_bytes * 2, Limits.ClientReadBlockBytesMax);
            _coming = AskAsync(id, next, cancellationToken);
        }
    }

    /// <summary>Forgets what was read ahead: what failed about it will fail again when it is asked for.</summary>
    public async ValueTask DropAsync()
    {
        _found.Clear();
        if (_coming is { } coming)
        {
            _coming = null;
            await ((Task)coming).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Task<(Offset Base, IReadOnlyList<BatchRecord> Records)?> AskAsync(TopicId id, long index, CancellationToken cancellationToken) =>
        client.ReadBlockAsync(topic, id, new SegmentNumber(_segment), index, partition, _bytes, cancellationToken);
}
