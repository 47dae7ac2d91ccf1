using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Reads a partition with READ requests and prefetches the next block. Not thread-safe.</summary>
internal sealed class BlockReader(IReadRequests client, TopicName topic, int partition)
{
    /// <summary>Maximum bytes of records that a client reader requests at once. A reader holds up to two responses in memory.</summary>
    public const int ReadBlockBytesMax = 1024 * 1024;

    // The first READ is small, which suits readers near the log end. Each further READ doubles the size.
    private const int BytesFirst = 64 * 1024;

    private readonly Queue<FoundEntry> _found = new();
    private Task<ReadBlock?>? _coming;
    private int _segment;
    private int _bytes = BytesFirst;

    /// <inheritdoc cref="TopicState.HasTransactions"/>
    public bool SkipsHidden { get; set; }

    /// <inheritdoc cref="Request.ReadsRetries"/>
    public bool ReadsRetries { get; init; }

    /// <summary>
    /// The index in the segment at which the next block starts. It lies past any transaction markers or aborted records that follow the
    /// last block's entries.
    /// </summary>
    public long Reached { get; private set; }

    /// <summary>Returns the segment's first entry at or after <paramref name="at"/>, or null.</summary>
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

            Task<ReadBlock?> coming = _coming ?? AskAsync(id, at.Index, cancellationToken);
            _coming = null;
            if (await coming.ConfigureAwait(false) is not var (segmentBase, records, end))
            {
                return null;
            }

            foreach (BatchRecord record in records)
            {
                _found.Enqueue(FoundEntry.Of(record.Offset - segmentBase, record));
            }

            long next = end - segmentBase;
            if (next <= at.Index)
            {
                throw new ProtocolViolationException(
                    $"Invalid read response: the broker returned entries up to index {next - 1}, but index {at.Index} was requested.");
            }

            _bytes = Math.Min(_bytes * 2, ReadBlockBytesMax);
            Reached = next;
            _coming = AskAsync(id, next, cancellationToken);
        }
    }

    /// <summary>Discards prefetched entries and their errors. A persistent error recurs on the next read.</summary>
    public async ValueTask DropAsync()
    {
        _found.Clear();
        Reached = 0;
        if (_coming is { } coming)
        {
            _coming = null;
            await ((Task)coming).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Task<ReadBlock?> AskAsync(TopicId id, long index, CancellationToken cancellationToken) =>
        client.ReadBlockAsync(
            new BlockRequest(topic, id, partition, new SegmentNumber(_segment), index, _bytes, SkipsHidden) { ReadsRetries = ReadsRetries },
            cancellationToken);
}
