using System.Runtime.CompilerServices;
using Walrus.Cli.Infrastructure;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Records;

/// <summary>
/// Reads several partitions without a consumer group. One STATE request per round shows which partitions have new records, so an idle
/// partition costs no request of its own.
/// </summary>
internal sealed class TopicReader(CommandSession session, string topic, IReadOnlyList<int>? partitions, bool follows)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan UnavailablePollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryFor = TimeSpan.FromMinutes(2);

    private readonly Dictionary<int, long> _next = [];

    /// <summary>The partitions whose end offset the broker could not determine in the last round.</summary>
    private HashSet<int> _unavailable = [];
    private TopicId _id;
    private bool _hasTransactions;

    /// <summary>
    /// Streams blocks of records. Unless it follows the topic, the stream ends at the last stable offsets that the partitions had when the
    /// read began.
    /// </summary>
    public async IAsyncEnumerable<IEnumerable<ConsumedRecord>> ReadAsync(
        LogPosition from, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var state = await session.Client.StateAsync(topic, cancellationToken);
        (_id, _hasTransactions) = (state.Id, state.HasTransactions);
        OpenTransactions.Warn(session, topic, state, partitions);
        Dictionary<int, long> ends = [];
        foreach (var partition in await session.Client.ListOffsetsAsync(topic, from, partitions, cancellationToken))
        {
            (_next[partition.Partition], ends[partition.Partition]) = (partition.Offset, partition.End);
            PositionOption.WarnIfClamped(session, topic, from, partition);
        }

        while (true)
        {
            foreach (var (partition, end) in ends)
            {
                while (_next[partition] < end
                    && await RetryAsync(() => ReadBlockAsync(partition, end, cancellationToken), cancellationToken) is { } block)
                {
                    yield return block;
                }
            }

            if (!follows)
            {
                yield break;
            }

            if (_unavailable.Count > 0)
            {
                ((IGroupRequests)session.Client).TryAnotherServer(); // This node may be cut off from the cluster.
            }

            await Task.Delay(_unavailable.Count > 0 ? UnavailablePollInterval : PollInterval, session.Time, cancellationToken);
            ends = await RetryAsync(() => RefreshAsync(cancellationToken), cancellationToken);
        }
    }

    /// <summary>Returns the last stable offsets. Picks up new partitions, and skips records that retention has deleted.</summary>
    private async Task<Dictionary<int, long>> RefreshAsync(CancellationToken cancellationToken)
    {
        var state = await session.Client.StateAsync(topic, cancellationToken);
        if (state.Id != _id)
        {
            throw new UnknownTopicException(topic);
        }

        _hasTransactions = state.HasTransactions;
        Dictionary<int, long> ends = [];
        HashSet<int> unavailable = [];
        foreach (var partition in state.Partitions.Where(partition => partitions?.Contains(partition.Partition) != false))
        {
            var next = _next.GetValueOrDefault(partition.Partition);
            if (next < partition.StartOffset)
            {
                session.Note(
                    $"offsets {next} to {partition.StartOffset - 1} of partition {partition.Partition} were deleted before they were read");
            }

            _next[partition.Partition] = Math.Max(next, partition.StartOffset);
            if (partition.ReadableEnd is { } end)
            {
                ends[partition.Partition] = end;
            }
            else
            {
                unavailable.Add(partition.Partition);
            }
        }

        foreach (var partition in unavailable.Except(_unavailable))
        {
            session.Note($"partition {partition} of topic {topic} has no reachable leader; retrying");
        }

        _unavailable = unavailable;
        return ends;
    }

    private async Task<IEnumerable<ConsumedRecord>?> ReadBlockAsync(int partition, long end, CancellationToken cancellationToken)
    {
        var from = _next[partition];
        try
        {
            var request = new BlockRequest(
                new TopicName(topic), _id, partition, Segment: default, from, BlockReader.ReadBlockBytesMax, _hasTransactions);
            if (await ((IReadRequests)session.Client).ReadBlockAsync(request, cancellationToken) is not (_, var records, var next))
            {
                return null;
            }

            _next[partition] = Math.Min(end, next.Value);
            return records.Where(record => record.Offset.Value >= from && record.Offset.Value < end)
                .Select(record => new ConsumedRecord(topic, partition, record.Offset.Value, EntryData.Of(record)));
        }
        catch (ServerErrorException error) when (error.Code == ServerErrorCode.UnknownSegment)
        {
            _ = await RefreshAsync(cancellationToken);
            return _next[partition] > from ? [] : throw new ServerErrorException(error.Message);
        }
    }

    private async Task<T> RetryAsync<T>(Func<Task<T>> request, CancellationToken cancellationToken)
    {
        var began = session.Time.GetTimestamp();
        while (true)
        {
            try
            {
                return await request();
            }
            catch (WalrusException failure) when (follows && failure.IsTransient && session.Time.GetElapsedTime(began) < RetryFor)
            {
                await Task.Delay(PollInterval, session.Time, cancellationToken);
            }
        }
    }
}
