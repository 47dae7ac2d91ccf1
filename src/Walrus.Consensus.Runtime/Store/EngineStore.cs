using Walrus.Storage;

namespace Walrus.Consensus.Runtime;

/// <summary>
/// Stores Raft state in the storage engine: a topic for the log, a topic per snapshot, and a state value that holds term and vote and
/// references the current topics. All writes use the engine's journal, so each batch of Raft work costs one shared flush.
/// </summary>
/// <remarks>
/// A new topic is made durable before the state value atomically switches to it. Unreferenced topics are deleted at startup. Only the event
/// loop writes the state value, and only one Raft instance may use a storage engine.
/// </remarks>
internal sealed partial class EngineStore : IRaftStore
{
    /// <summary>Size of the in-memory cache of recent Raft entries.</summary>
    public const long RecentEntriesBytesMax = 16L * 1024 * 1024;

    private readonly LogEngine _engine;
    private readonly RecentEntries _recent = new(RecentEntriesBytesMax);
    private readonly int _pieceBytesMax;
    private StateValue _state;
    private byte[] _stateBytes;
    private HardState _hardState;
    private LogTopic _log;
    private SnapshotTopic? _snapshot;
    private SnapshotTopic? _receiving;
    private long _lastNumber;
    private IDisposable? _claim;

    private EngineStore(LogEngine engine, StateValue state, long lastNumber, int pieceBytes)
    {
        _engine = engine;
        _state = state;
        _stateBytes = engine.FindValue(StoreNames.State)?.ToArray() ?? [];
        _hardState = state.HardState;
        _lastNumber = lastNumber;
        _pieceBytesMax = Math.Min(pieceBytes, LogTopic.EntryBytesMax(engine.BatchBytesMax));
        _log = LogOf(state.Log);
        _snapshot = state.Snapshot is { } held ? SnapshotOf(held.Number, held.Snapshot) : null;
    }

    /// <inheritdoc/>
    public HardState Restored => _hardState;

    /// <inheritdoc/>
    public string? Loss => _state.Loss;

    /// <inheritdoc/>
    public MemberSet Founders => _state.Founders;

    /// <inheritdoc/>
    public int EntryBytesMax => LogTopic.EntryBytesMax(_engine.BatchBytesMax);

    /// <inheritdoc/>
    public LogPosition Base => _state.Base;

    /// <inheritdoc/>
    public LogIndex Last => _log.Last;

    /// <inheritdoc/>
    public Snapshot? Snapshot => _snapshot?.Snapshot;

    /// <inheritdoc/>
    public void Read(LogIndex from, LogIndex through, long bytesMax, List<LogEntry> into)
    {
        if (!_recent.TryRead(from, through, bytesMax, into))
        {
            _log.Read(from, through, bytesMax, into);
        }
    }

    /// <inheritdoc/>
    public int ReadSnapshot(Snapshot snapshot, long position, Span<byte> into) =>
        _snapshot is { } present && present.Snapshot == snapshot ? present.Read(position, into) : 0;

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> ReadWholeSnapshot() =>
        _snapshot!.ReadWhole()
        ?? throw new RestoredStateException($"The Raft snapshot at {_snapshot.Snapshot.Position} does not match its checksum.");

    /// <inheritdoc/>
    public async ValueTask PersistAsync(Ready ready)
    {
        if (ready.SnapshotWrites.Count > 0)
        {
            await ReceiveAsync(ready.SnapshotWrites);
        }

        HardState? hard = ready.HardState;
        _hardState = hard ?? _hardState;
        if (!ready.MustFlush)
        {
            return; // The commit index only speeds up a restart, so it is written with the next flush.
        }

        CheckAlone();
        int written = await WriteAllButLastBatchAsync(ready.Entries);
        StateValue state = _state with { HardState = _hardState };
        ValueTask<AppendResult> appended = default;
        ValueTask durable;
        using (_engine.BeginGroup())
        {
            if (written < ready.Entries.Count)
            {
                appended = _log.AppendAsync(ready.Entries, written, ready.Entries.Count - written);
            }

            // The journal is sequential: flushing the last write also flushes all earlier writes.
            durable = state == _state ? _engine.FlushAsync() : WriteAsync(state);
        }

        await FinishAsync(appended, durable, ready.Entries, written);
        _state = state;
        _recent.Add(ready.Entries);
    }

    /// <inheritdoc/>
    public async ValueTask<ReadOnlyMemory<byte>?> InstallAsync(Snapshot snapshot)
    {
        SnapshotTopic? received = _receiving;
        _receiving = null;
        byte[]? bytes = received?.Snapshot == snapshot ? received.ReadWhole() : null;
        if (bytes is null)
        {
            await DropAsync(received);
            return null;
        }

        long oldLog = _state.Log;
        SnapshotTopic? oldSnapshot = _snapshot;
        long number = Interlocked.Increment(ref _lastNumber);
        Topic topic = await _engine.CreateTopicAsync(
            StoreNames.Of(StoreTopicKind.Log, number), new Offset(snapshot.Position.Index.Value + 1), isEssential: true);
        await SetAsync(_state with
        {
            HardState = _hardState,
            Log = number,
            Base = snapshot.Position,
            Snapshot = (received!.Number, snapshot),
        });
        _log = LogIn(topic);
        _snapshot = received;
        _recent.Clear();
        _ = await _engine.DeleteTopicAsync(StoreNames.Of(StoreTopicKind.Log, oldLog));
        await DropAsync(oldSnapshot);
        return bytes;
    }

    /// <inheritdoc/>
    public async Task<IWrittenSnapshot> WriteSnapshotAsync(Snapshot snapshot, IReadOnlyList<ReadOnlyMemory<byte>> chunks)
    {
        SnapshotTopic topic = await NewSnapshotAsync(snapshot);
        foreach (ReadOnlyMemory<byte> chunk in chunks)
        {
            await DropIfRejectedAsync(topic, topic.AppendAsync(chunk));
        }

        return topic;
    }

    /// <inheritdoc/>
    public async ValueTask<bool> KeepAsync(IWrittenSnapshot written)
    {
        SnapshotTopic topic = (SnapshotTopic)written;
        if (Snapshot is { } present && present.Position.Index >= topic.Snapshot.Position.Index)
        {
            await DropAsync(topic);
            return false;
        }

        SnapshotTopic? old = _snapshot;
        await DropIfRejectedAsync(topic, SetAsync(_state with { HardState = _hardState, Snapshot = (topic.Number, topic.Snapshot) }));
        _snapshot = topic;
        await DropAsync(old);
        if (_receiving is { } overtaken && overtaken.Snapshot.Position.Index <= topic.Snapshot.Position.Index)
        {
            _receiving = null; // The local snapshot is at least as new, so discard the one being received from the leader.
            await DropAsync(overtaken);
        }

        return true;
    }

    /// <inheritdoc/>
    public async ValueTask CompactAsync(LogIndex through)
    {
        await SetAsync(_state with { HardState = _hardState, Base = new LogPosition(through, TermAt(through)) });
        await _log.TrimAsync(through);
    }

    /// <summary>Releases the exclusive lock on the Raft state, so that another Raft instance can open it.</summary>
    public void Dispose() => _claim?.Dispose();

    private Term TermAt(LogIndex index)
    {
        List<LogEntry> entry = [];
        Read(index, index, 1, entry);
        return entry[0].Term;
    }

    /// <summary>
    /// Truncates conflicting log entries, then writes the new entries in batches, except for the last batch. Returns the number of entries
    /// written. Each batch is awaited, because if one is rejected, the next batch would otherwise be stored at its offsets.
    /// </summary>
    private async ValueTask<int> WriteAllButLastBatchAsync(IReadOnlyList<LogEntry> entries)
    {
        if (entries.Count > 0 && entries[0].Index <= _log.Last)
        {
            await _log.CutAsync(entries[0].Index);
        }

        int written = 0;
        for (int count = _log.BatchAt(entries, 0); written + count < entries.Count; count = _log.BatchAt(entries, written))
        {
            AppendResult result = await _log.AppendAsync(entries, written, count);
            Check(result, entries[written]);
            written += count;
        }

        return written;
    }

    private static async ValueTask FinishAsync(
        ValueTask<AppendResult> appended, ValueTask durable, IReadOnlyList<LogEntry> entries, int written)
    {
        try
        {
            await durable;
        }
        finally
        {
            // The append's ValueTask must be awaited even if the flush failed.
            if (written < entries.Count)
            {
                Check(await appended, entries[written]);
            }
        }
    }

    private static void Check(AppendResult result, LogEntry first)
    {
        if (result.First.Value != first.Index.Value)
        {
            throw new BrokenInvariantException(
                $"Raft log entry {first.Index} was stored at offset {result.First} instead of {first.Index}. "
                    + "Another writer has appended to the topic that stores the Raft log.");
        }
    }

    private async ValueTask ReceiveAsync(IReadOnlyList<SnapshotWrite> writes)
    {
        for (int i = 0; i < writes.Count; i++)
        {
            SnapshotWrite write = writes[i];
            if (write.Position == 0)
            {
                await DropAsync(_receiving);
                _receiving = null;
                _receiving = await NewSnapshotAsync(write.Snapshot);
            }

            if (_receiving is not { } receiving || receiving.Snapshot != write.Snapshot || receiving.Bytes != write.Position)
            {
                throw new BrokenInvariantException(
                    $"The chunk at byte {write.Position} of Raft snapshot {write.Snapshot} arrived out of order.");
            }

            await receiving.AppendAsync(write.Data);
        }
    }

    private async Task<SnapshotTopic> NewSnapshotAsync(Snapshot snapshot)
    {
        long number = Interlocked.Increment(ref _lastNumber); // Local snapshots are written concurrently with the event loop.
        Topic topic = await _engine.CreateTopicAsync(StoreNames.Of(StoreTopicKind.Snapshot, number), Offset.Zero, isEssential: true);
        return new SnapshotTopic(Essential(topic), number, snapshot, _pieceBytesMax);
    }

    /// <summary>
    /// Returns the topic's log and lets it write into the disk space reserved for emergencies. Raft must keep working on a full disk,
    /// because deleting data requires consensus.
    /// </summary>
    private static PartitionLog Essential(Topic topic)
    {
        PartitionLog log = topic.Partitions[0];
        log.UsesDiskReserve = true;
        return log;
    }

    /// <summary>Awaits a snapshot write. If storage is full, deletes the partial snapshot and rethrows.</summary>
    private async ValueTask DropIfRejectedAsync(SnapshotTopic topic, ValueTask step)
    {
        try
        {
            await step;
        }
        catch (StorageException fault) when (StoreCapacityError.Is(fault))
        {
            await DropAsync(topic);
            throw;
        }
    }

    private async ValueTask DropAsync(SnapshotTopic? topic)
    {
        if (topic is not null)
        {
            _ = await _engine.DeleteTopicAsync(StoreNames.Of(StoreTopicKind.Snapshot, topic.Number));
        }
    }

    private async ValueTask SetAsync(StateValue state)
    {
        CheckAlone();
        byte[] bytes = StateValueCodec.Encode(state);
        await _engine.SetValueAsync(StoreNames.State, bytes);
        (_state, _stateBytes) = (state, bytes); // Update only on success: a rejected write keeps the old value.
    }

    private ValueTask WriteAsync(StateValue state)
    {
        _stateBytes = StateValueCodec.Encode(state);
        return _engine.SetValueAsync(StoreNames.State, _stateBytes);
    }

    /// <summary>
    /// Throws if another Raft instance has changed the stored state. Two instances on one storage engine would let this node vote twice.
    /// </summary>
    private void CheckAlone()
    {
        if (!(_engine.FindValue(StoreNames.State) ?? default).Span.SequenceEqual(_stateBytes))
        {
            throw new BrokenInvariantException(
                $"Another writer changed the stored Raft state '{StoreNames.State}'. Only one Raft instance may use a storage engine.");
        }
    }

    private LogTopic LogOf(long number) => LogIn(_engine.FindTopic(StoreNames.Of(StoreTopicKind.Log, number))!);

    private LogTopic LogIn(Topic topic) => new(Essential(topic), _engine.BatchBytesMax);

    private SnapshotTopic SnapshotOf(long number, Snapshot snapshot) =>
        new(_engine.FindTopic(StoreNames.Of(StoreTopicKind.Snapshot, number))!.Partitions[0], number, snapshot, _pieceBytesMax);
}
