using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// The in-memory state of a cursor on its coordinator, with a request queue and a read-ahead buffer. Position updates are pipelined.
/// Responses are sent in request order, each once its update has committed.
/// </summary>
internal sealed class ActiveCursor(CursorCoordinator owner, CursorPosition start)
{
    /// <summary>Prefetch size per cursor.</summary>
    public const int CursorReadAheadBytes = 256 * 1024;

    private const string CoordinatorChanging = "the cursor's coordinator is changing";

    private readonly ArrayBufferWriter<byte> _record = new();
    private readonly CursorKey _key = start.Key;
    private readonly CursorRequestQueue _turns = new(owner.Context.Time);
    private readonly ReadAhead _ahead = new(owner.ReadAhead);
    private readonly TopicReads _reads = new(owner, start.Key.Partition.Topic, queue: null);
    private Offset _next = start.Position;
    private SegmentNumber _newest = start.Newest; // The partition's last segment when _next was reached.

    /// <summary>Queues a request. Returns false if this instance was evicted and the caller must create another.</summary>
    public bool TryTake(QueuedCursorRequest turn)
    {
        bool isTaken = _turns.TryAdd(turn, out bool begins);
        if (begins)
        {
            _ = RunAsync();
        }

        return isTaken;
    }

    /// <summary>Closes an idle cursor and frees its read-ahead. Returns false if it is still in use.</summary>
    public bool TryRetire()
    {
        if (!_turns.TryCloseIdle())
        {
            return false;
        }

        _ahead.Clear();
        _reads.Clear();
        return true;
    }

    private async Task RunAsync()
    {
        try
        {
            while (_turns.Peek() is { } turn)
            {
                if (owner.IsOver)
                {
                    Retire(CoordinatorChanging);
                    return;
                }

                if (turn.Question.Verb == CursorVerb.Next)
                {
                    await HandOutAsync();
                }
                else if (_turns.TakeOther() is { } other)
                {
                    await SeekOrQueryAsync(other);
                }
            }
        }
        catch (OperationCanceledException) when (owner.IsOver)
        {
            Retire(CoordinatorChanging);
        }
        catch (Exception e)
        {
            owner.Context.Log.CursorDied(_key, e);
            owner.Break("an internal error");
            Retire($"the cursor's coordinator failed: {e.Message}");
        }
    }

    /// <summary>Delivers one record to each read request at the head of the queue, while records are available.</summary>
    private async Task HandOutAsync()
    {
        if (owner.Context.View.State.FindPartition(_key.Partition)?.Start > _next)
        {
            // Earlier reads can hold deleted records. The next read skips to the log start offset.
            _ahead.Clear();
            _reads.Clear();
        }

        if (_ahead.Count == 0 && !await ReadAsync())
        {
            return;
        }

        List<QueuedCursorRequest> turns = _turns.TakeNext(_ahead.Count);
        if (turns.Count == 0)
        {
            return;
        }

        if (!owner.HasRoomFor(_key))
        {
            Complete(turns, TooMany());
            return;
        }

        Entry[] entries = _ahead.Peek(turns.Count);
        CursorMoved moved = new(owner.Segment, new CursorPosition(_key, entries[^1].Offset.Next, _newest));
        if (Append(moved, turns, entries))
        {
            _next = moved.To.Position;
            _ahead.Drop(entries.Length);
        }
    }

    /// <summary>
    /// Fills the read-ahead buffer, and returns false if it stays empty. If the read reaches the log end or fails, this also completes the
    /// requests that were waiting for a record.
    /// </summary>
    private async Task<bool> ReadAsync()
    {
        int waiting = _turns.CountNext();
        PartitionRead read = await _reads.ReadAsync(_key.Partition.Number, _next, CursorReadAheadBytes, owner.Over);

        // Take the metadata after the read, so that it covers every segment that was read.
        PartitionMetadata? partition = owner.Context.View.State.FindPartition(_key.Partition);
        if (partition?.FindTruncation(_next, _newest) is { } end)
        {
            Offset place = _next;
            if (TryPlace(new CursorPosition(_key, end, partition.Last.Number), []))
            {
                owner.Context.Log.WasCut(_key.Partition, place, end);
            }
            else
            {
                Complete(
                    _turns.TakeNext(waiting),
                    CursorRpcResponse.Unmoved(
                        "the cursor is past the partition's end because entries were lost, and it could not be rewound to that end"));
            }

            return false;
        }

        _newest = NewestOf(partition);
        if (partition?.FindTruncation(
            read.Entries is [.., var last] ? last.Offset.Next : Offset.Max(_next, read.Next), read.Newest) is not null)
        {
            return false; // The log was truncated during the read, so read again.
        }

        switch (read.Status)
        {
            case PartitionReadStatus.Entries when read.Entries.Count > 0 && read.IsInOrderFrom(_next):
                _ahead.Add(read.Entries);
                return true;
            case PartitionReadStatus.OutOfRange when read.Start > _next:
                _next = read.Start; // Skip the records below the log start offset. The next position update stores the skip.
                return false;
            case PartitionReadStatus.AtEnd:
                _next = Offset.Max(_next, read.Next);
                _turns.Answered = CompleteAsEmptyAsync(_turns.TakeNext(waiting), _turns.Answered);
                return false;
            default:
                Complete(_turns.TakeNext(waiting), Unread(read, _next));
                return false;
        }
    }

    /// <summary>Waits for the position updates in flight. If one fails, the next coordinator can still deliver its records.</summary>
    private async Task CompleteAsEmptyAsync(List<QueuedCursorRequest> turns, Task before)
    {
        await before;
        Complete(turns, owner.IsBroken ? CursorRpcResponse.Unmoved(CoordinatorChanging) : new CursorRpcResponse(CursorStatus.Empty));
    }

    /// <summary>Builds the response for a failed read.</summary>
    private CursorRpcResponse Unread(in PartitionRead read, Offset at)
    {
        ClusterMetadata state = owner.Context.View.State;
        bool isGone =
            read.Status == PartitionReadStatus.Gone && _key.Partition.Topic < state.NextTopic
                && state.FindPartition(_key.Partition) is null;
        return isGone
            ? CursorRpcResponse.Gone
            : CursorRpcResponse.Unmoved(read.Reason ?? $"partition {_key.Partition} could not be read at offset {at}");
    }

    /// <summary>
    /// Serves a request to get or set the cursor's position. A target below the log start offset is moved up to that offset, and a target
    /// beyond the high watermark is rejected.
    /// </summary>
    private async Task SeekOrQueryAsync(QueuedCursorRequest turn)
    {
        if (turn.Question.Verb == CursorVerb.Position)
        {
            turn.Complete(await owner.IsStillOwnerAsync()
                ? new CursorRpcResponse(CursorStatus.Done, owner.Find(_key))
                : CursorRpcResponse.Unmoved("this node cannot confirm that it is still the coordinator for this consumer position; retry"));
            return;
        }

        Offset position = turn.Question.Position;
        CursorRpcResponse? rejection = null;
        if (position > Offset.Zero)
        {
            PartitionRead read = await _reads.ProbeAsync(_key.Partition.Number, new Offset(position.Value - 1), owner.Over);
            rejection = read.Status switch
            {
                PartitionReadStatus.Entries or PartitionReadStatus.OutOfRange => null,
                PartitionReadStatus.AtEnd => new CursorRpcResponse(
                    CursorStatus.Refused, Reason: $"offset {position} is beyond the committed end of partition {_key.Partition}"),
                _ => Unread(read, position),
            };
            position = read.Status == PartitionReadStatus.OutOfRange ? Offset.Max(position, read.Start) : position;
        }

        if (rejection is not null || !owner.HasRoomFor(_key))
        {
            turn.Complete(rejection ?? TooMany());
            return;
        }

        _ = TryPlace(new CursorPosition(_key, position, NewestOf(owner.Context.View.State.FindPartition(_key.Partition))), [turn]);
    }

    /// <summary>
    /// Writes a seek to the internal cursor topic. Returns false, and changes nothing, if the append is rejected immediately.
    /// </summary>
    private bool TryPlace(CursorPosition to, List<QueuedCursorRequest> turns)
    {
        if (!Append(new CursorPlaced(owner.Segment, to), turns, null))
        {
            return false;
        }

        (_, _next, _newest) = to;
        _ahead.Clear();
        return true;
    }

    /// <summary>
    /// Returns the number of the consumed partition's newest known segment. The result is never below the number stored with the cursor,
    /// which a previous coordinator with newer metadata may have written.
    /// </summary>
    private SegmentNumber NewestOf(PartitionMetadata? partition) =>
        partition?.Last.Number is { } last && last.Value > _newest.Value ? last : _newest;

    /// <summary>Writes a position update. If the append is rejected synchronously, fails the requests and returns false.</summary>
    private bool Append(CursorRecord record, List<QueuedCursorRequest> turns, Entry[]? entries)
    {
        ValueTask<AppendOutcome> append;
        try
        {
            _record.ResetWrittenCount();
            CursorRecordCodec.Write(_record, record);
            if (!owner.AppendAsync(_record.WrittenMemory).IsTaken(out append, out AppendStatus status))
            {
                Complete(turns, CursorRpcResponse.Unmoved($"the cursor update was rejected: {status}"));
                return false;
            }
        }
        catch (Exception e)
        {
            Complete(turns, CursorRpcResponse.Unknown($"the cursor update failed: {e.Message}"));
            throw;
        }

        owner.Started();
        _turns.Answered = FinishAsync(append, record, turns, entries, _turns.Answered);
        return true;
    }

    private async Task FinishAsync(
        ValueTask<AppendOutcome> append, CursorRecord record, List<QueuedCursorRequest> turns, Entry[]? entries, Task before)
    {
        AppendOutcome outcome;
        try
        {
            outcome = await append;
        }
        catch (Exception e)
        {
            owner.Context.Log.CursorDied(_key, e);
            outcome = new AppendOutcome(AppendStatus.Unknown);
        }

        await before;
        bool holds = owner.Finish(record, outcome);
        for (int i = 0; i < turns.Count; i++)
        {
            turns[i].Complete(holds ? Done(record, entries?[i]) : Failed(outcome));
        }
    }

    private static CursorRpcResponse Done(CursorRecord record, Entry? entry) =>
        new(CursorStatus.Done, (record as CursorPlaced)?.To.Position, entry);

    /// <summary>
    /// Builds the response for a failed write of the cursor position. Even a rejected write is reported as an unknown outcome, because a
    /// later position update may have committed and moved the cursor past the undelivered records.
    /// </summary>
    private static CursorRpcResponse Failed(in AppendOutcome outcome) => CursorRpcResponse.Unknown(outcome.Failure is { } failure
        ? $"the cursor update failed: {failure.Message}"
        : "saving the consumer position was not acknowledged; the cursor may have moved");

    private static CursorRpcResponse TooMany() =>
        new(
            CursorStatus.Refused,
            Reason: $"the coordinator has reached its limit of {CursorCoordinator.CursorsPerOwnerMax} cursors; delete some");

    private static void Complete(List<QueuedCursorRequest> turns, in CursorRpcResponse response)
    {
        foreach (QueuedCursorRequest turn in turns)
        {
            turn.Complete(response);
        }
    }

    private void Retire(string reason)
    {
        _ahead.Clear();
        _reads.Clear();
        _turns.Close(reason);
    }
}
