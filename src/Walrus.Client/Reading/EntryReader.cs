using System.Runtime.CompilerServices;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Streams a partition in order across segments without moving a cursor.</summary>
internal sealed class EntryReader
{
    private static readonly TimeSpan RetryPauseMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RetryPauseMax = TimeSpan.FromSeconds(1);

    private readonly IReadRequests _client;
    private readonly TopicName _topic;
    private readonly ReadOptions _options;
    private readonly PollDelay _poll;
    private readonly PollDelay _retry;
    private readonly TimeProvider _time;
    private readonly BlockReader _blocks;
    private TopicId _id;
    private SegmentPosition _at;
    private bool _isReached; // True if the reader got to its position by reading the preceding entries, or started at the log end.
    private bool _isAtOpenTransaction;

    public EntryReader(IReadRequests client, TopicName topic, ReadOptions options, TimeProvider time, TopicId id = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(options.Partition, nameof(options));
        ArgumentOutOfRangeException.ThrowIfLessThan(options.RetryFor, TimeSpan.Zero, nameof(options));
        _client = client;
        _topic = topic;
        _id = id;
        _options = options;
        _poll = new PollDelay(time, options.PollDelayMin, options.PollDelayMax);
        _retry = new PollDelay(time, RetryPauseMin, RetryPauseMax);
        _time = time;
        _blocks = new BlockReader(client, topic, options.Partition) { ReadsRetries = options.ReadsRetries };
    }

    /// <summary>
    /// The offset at which the enumeration found the end of the log, or null. It is past any markers and aborted records that follow the
    /// last entry.
    /// </summary>
    public long? EndOffset { get; private set; }

    public async IAsyncEnumerable<LogEntry> ReadAsync(ReadFrom from, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // Cancels prefetch requests if the caller stops early.
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            SegmentMap map = await MapAsync(cancellationToken).ConfigureAwait(false);
            MoveTo(map.Resolve(from));
            _isReached = map.IsEnd(_at);
            SegmentPosition? emptyAt = null;
            int segment = 0;
            long segmentBase = 0;
            while (true)
            {
                if (map.StepOver(_at, _isReached) is var next && next != _at)
                {
                    MoveTo(next);
                }

                if (_at.Segment != segment)
                {
                    segment = _at.Segment;
                    segmentBase = map.OffsetOf(new SegmentPosition(segment, 0)) ?? 0;
                }

                (FoundEntry? found, ServerErrorException? unknown) = await TakeAsync(stop.Token).ConfigureAwait(false);
                if (found is { } entry)
                {
                    // Use the entry's actual index: if the requested index is in an offset gap, the broker returns a later entry.
                    long index = Math.Max(entry.Next - 1, _at.Index);
                    yield return new LogEntry(
                        _at.Segment, index, _options.Partition, entry.Payload) { Offset = segmentBase + index, Data = entry.Data };
                    Advance(entry);
                    continue;
                }

                await SkipHiddenAsync().ConfigureAwait(false);
                SegmentMap before = map;
                map = await MapAsync(cancellationToken).ConfigureAwait(false);
                if (IsRemoved(map) || (unknown is not null && map.OffsetOf(_at) < map.StartOffset))
                {
                    MovePastDeletedSegment(before, map, unknown);
                    continue;
                }

                if (unknown is not null)
                {
                    throw unknown;
                }

                if (!IsAtEnd(map, ref emptyAt))
                {
                    continue;
                }

                if (!_options.Follow)
                {
                    EndOffset = map.OffsetOf(_at);
                    yield break;
                }

                await _poll.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Returns the topic's current state, unless the topic was recreated.</summary>
    public async Task<TopicState> RefreshAsync(CancellationToken cancellationToken)
    {
        TopicState state = await StateAsync(cancellationToken).ConfigureAwait(false);
        if (_id != TopicId.None && _id != state.Id)
        {
            throw new UnknownTopicException(_topic.Value); // The topic was recreated. READ reports the same error.
        }

        _id = state.Id;
        _blocks.SkipsHidden = state.HasTransactions;
        return state;
    }

    private async Task<SegmentMap> MapAsync(CancellationToken cancellationToken) =>
        SegmentMap.Of(_topic, await RefreshAsync(cancellationToken).ConfigureAwait(false), _options.Partition);

    private async Task<TopicState> StateAsync(CancellationToken cancellationToken)
    {
        long began = _time.GetTimestamp();
        while (true)
        {
            try
            {
                TopicState state = await _client.StateAsync(_topic.Value, cancellationToken).ConfigureAwait(false);
                _retry.Reset();
                return state;
            }
            catch (WalrusException failure) when (MayPass(failure) && _time.GetElapsedTime(began) < _options.RetryFor)
            {
                await _retry.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// Whether to retry a failed read. A retry is safe, because reads change no stored position.
    /// </summary>
    private bool MayPass(WalrusException failure) =>
        failure.IsTransient && (_options.Follow || _options.AlwaysRetries) && _options.RetryFor > TimeSpan.Zero;

    private void MoveTo(SegmentPosition position)
    {
        _at = position;
        _isReached = false;
    }

    /// <summary>
    /// Returns the entry at the current position, if there is one, or the broker's "unknown segment" error. A reader that tails the log
    /// retries transient failures.
    /// </summary>
    private async ValueTask<(FoundEntry? Found, ServerErrorException? Unknown)> TakeAsync(CancellationToken cancellationToken)
    {
        _isAtOpenTransaction = false;
        while (true)
        {
            try
            {
                return (await _blocks.TakeAsync(_id, _at, cancellationToken).ConfigureAwait(false), null);
            }
            catch (ServerErrorException error) when (error.Code == ServerErrorCode.UnknownSegment)
            {
                return (null, error);
            }
            catch (ServerErrorException error) when (error.Code == ServerErrorCode.OpenTransaction)
            {
                _isAtOpenTransaction = true;
                return (null, null);
            }
            catch (WalrusException failure) when (MayPass(failure))
            {
                await _blocks.DropAsync().ConfigureAwait(false);
                // Wait for the broker to respond again: this STATE request is retried until RetryFor expires.
                _ = await MapAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Whether the current segment was deleted.</summary>
    private bool IsRemoved(SegmentMap map) => _at.Segment < map.CurrentSegment && map.CountOf(_at.Segment) is null;

    private void Advance(FoundEntry entry)
    {
        if (entry.Next <= _at.Index)
        {
            throw new ProtocolViolationException(
                $"Invalid read response: the broker returned next index {entry.Next} for a read at index {_at.Index}.");
        }

        _poll.Reset();
        _at = _at with { Index = entry.Next };
        _isReached = true;
    }

    /// <summary>After the last entry, moves past the transaction markers and aborted records that follow it.</summary>
    private ValueTask SkipHiddenAsync()
    {
        if (_blocks.Reached > _at.Index)
        {
            (_at, _isReached) = (_at with { Index = _blocks.Reached }, true);
        }

        return _blocks.DropAsync();
    }

    /// <summary>
    /// Whether the broker's EMPTY response means that the reader is at the end of the log. <paramref name="map"/> must have been requested
    /// after that response.
    /// </summary>
    private bool IsAtEnd(SegmentMap map, ref SegmentPosition? emptyAt)
    {
        if (map.StepOver(_at, _isReached) != _at)
        {
            return false;
        }

        if (!_isAtOpenTransaction && map.CountOf(_at.Segment) is { } count)
        {
            // The sealed segment has an entry at this index, which may have been appended after the EMPTY response. Read again. A second
            // EMPTY at the same position is a protocol error.
            bool isRepeated = emptyAt == _at;
            emptyAt = _at;
            return isRepeated
                ? throw new ProtocolViolationException(
                    $"The broker returned no entry at index {_at.Index} of segment {_at.Segment}, "
                        + $"although it reports {count} entries in that segment.")
                : false;
        }

        return true;
    }

    private void MovePastDeletedSegment(SegmentMap before, SegmentMap map, ServerErrorException? unknown)
    {
        long offset = before.OffsetOf(_at)
            ?? throw unknown ?? new ServerErrorException(ErrorTexts.UnknownSegment(_topic, new SegmentNumber(_at.Segment)));

        // The current segment was deleted. Continue if it was fully read or was merged by compaction; otherwise Resolve throws. Clamp the
        // offset, because it lies past the deleted segments if entries that were already read have since been truncated.
        long removedEnd = Math.Max(map.CompactedEnd ?? 0, map.StartOffset);
        MoveTo(map.Resolve(ReadFrom.Offset(_isReached ? Math.Min(offset, removedEnd) : offset)));
    }
}
