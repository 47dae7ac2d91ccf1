using System.Runtime.CompilerServices;
using Walrus.Storage.Format;
using Walrus.Storage.Inspection;
using Walrus.Storage.Topics.Cursors;

namespace Walrus.Storage;

/// <summary>
/// A durable consumer position in one partition. Callers that share a cursor receive different entries. <see cref="ConsistencyMode"/>
/// controls when the position is persisted. Concurrent at-least-once readers must use <see cref="ConsumeAsync"/>, because the other reads
/// cannot tell whose entry is finished.
/// </summary>
/// <remarks>
/// If persisting fails, the waiting callers receive the error and the cursor reverts to its last persisted position. Under
/// <see cref="ConsistencyMode.AtLeastOnce"/>, a failed read leaves the position unchanged.
/// </remarks>
public sealed partial class Cursor
{
    private readonly PartitionLog _log;
    private readonly Visibility _visibility;
    private readonly ConsistencyMode _consistency;
    private volatile bool _isDeleted;

    internal Cursor(PartitionLog log, CursorName name, Offset position, Visibility visibility, ConsistencyMode consistency)
    {
        _log = log;
        Name = name;
        _position = position;
        _confirmed = position;
        _staged = position;
        Recorded = position;
        _visibility = visibility;
        _consistency = consistency;
    }

    /// <summary>The cursor name.</summary>
    public CursorName Name { get; }

    /// <summary>The next offset to read, including moves that are not yet persisted. Never below the log start offset.</summary>
    public Offset Position => Allowance().At;

    internal PartitionId Partition => _log.Id;

    internal TopicName Topic => _log.Topic;

    /// <summary>The exception to throw if the cursor or its topic was deleted, otherwise null.</summary>
    internal StorageException? Deletion =>
        _log.Index.IsDeleted ? new TopicDeletedException(Topic) : _isDeleted ? new CursorDeletedException(Topic, Name) : null;

    /// <summary>
    /// The partition's log end offset, which a persisted cursor position must not exceed. Requires the journal write lock.
    /// </summary>
    internal Offset LogEnd => _log.Index.Next;

    /// <summary>Marks the cursor as deleted. Called under the journal write lock after the delete record is written.</summary>
    internal void MarkDeleted() => _isDeleted = true;

    /// <summary>Returns the next visible entry without advancing the cursor, or null if there is none.</summary>
    /// <exception cref="StorageException">The entry could not be read.</exception>
    public Entry? Peek()
    {
        ThrowIfDeleted();
        return _log.ReadNext(Position, _visibility);
    }

    /// <summary>
    /// Returns the next visible entry, or null if there is none. Advances the cursor if <paramref name="checkpoint"/> is true.
    /// </summary>
    /// <remarks>
    /// Under <see cref="ConsistencyMode.AtMostOnce"/>, the cursor advances before the task is returned, and the task completes once the new
    /// position is persisted according to the fsync schedule. Consecutive calls receive entries in order and share a flush. Cancellation
    /// stops only the wait: the cursor has already advanced.
    /// </remarks>
    /// <exception cref="StorageException">The position update failed, or the entry could not be read.</exception>
    public ValueTask<Entry?> ReadNextAsync(bool checkpoint = true, CancellationToken cancellationToken = default)
    {
        if (!checkpoint)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return new ValueTask<Entry?>(Peek());
        }

        BeginRead(loop: null, cancellationToken);
        return TakeAsync<EntryRead, Entry>(new EntryRead(_log, _visibility), cancellationToken);
    }

    /// <summary>The synchronous version of <see cref="ReadNextAsync"/>. It is the fastest choice for a single reader.</summary>
    /// <exception cref="StorageException">The position update failed, or the entry could not be read.</exception>
    public Entry? ReadNext(bool checkpoint = true) =>
        checkpoint ? Take<EntryRead, Entry>(new EntryRead(_log, _visibility)) : Peek();

    /// <summary>
    /// Reads up to <paramref name="bytesMax"/> bytes of keys and values, but at least one entry, or returns
    /// <see cref="ReadOutcome.EndOfLog"/>. Advances the cursor if <paramref name="checkpoint"/> is true. Under
    /// <see cref="ConsistencyMode.AtLeastOnce"/>, returns at most <see cref="ConsistencyMode.PersistEvery"/> entries. The caller must
    /// dispose the result.
    /// </summary>
    /// <remarks>Stored batches are read whole, so a limit far below the batch size causes repeated reads.</remarks>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="bytesMax"/> is negative.</exception>
    /// <exception cref="StorageException">The position update failed, or the entries could not be read.</exception>
    public ValueTask<ReadResult> ReadBatchAsync(int bytesMax, bool checkpoint = true, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(bytesMax);
        if (!checkpoint)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return new ValueTask<ReadResult>(PeekBatch(bytesMax));
        }

        BeginRead(loop: null, cancellationToken);
        ValueTask<ReadResult?> take = TakeAsync<BatchRead, ReadResult>(new BatchRead(_log, _visibility, bytesMax), cancellationToken);
        return take.IsCompletedSuccessfully ? new ValueTask<ReadResult>(take.Result ?? Nothing()) : Finish(this, take);

        static async ValueTask<ReadResult> Finish(Cursor cursor, ValueTask<ReadResult?> take) => await take ?? cursor.Nothing();
    }

    /// <summary>The synchronous version of <see cref="ReadBatchAsync"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="bytesMax"/> is negative.</exception>
    /// <exception cref="StorageException">The position update failed, or the entries could not be read.</exception>
    public ReadResult ReadBatch(int bytesMax, bool checkpoint = true)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(bytesMax);
        return checkpoint
            ? Take<BatchRead, ReadResult>(new BatchRead(_log, _visibility, bytesMax)) ?? Nothing()
            : PeekBatch(bytesMax);
    }

    /// <summary>
    /// Streams all entries from the cursor's position on, and advances the cursor as <see cref="ReadNextAsync"/> does. Ends only on
    /// cancellation or an engine error. If cancellation occurs while an entry's position update is pending, that entry is still returned,
    /// so no entry is lost.
    /// </summary>
    /// <remarks>
    /// Under <see cref="ConsistencyMode.AtLeastOnce"/>, an entry is processed when its own loop requests the next one. If an exception or
    /// <c>break</c> leaves the loop, the cursor returns to that entry. Call <see cref="CommitAsync"/> before a <c>break</c> to avoid it.
    /// </remarks>
    /// <exception cref="EngineClosedException">The engine was disposed meanwhile.</exception>
    /// <exception cref="StorageException">A position update failed, or an entry could not be read.</exception>
    public async IAsyncEnumerable<Entry> ConsumeAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ConsumeLoop loop = AddLoop();
        try
        {
            while (true)
            {
                BeginRead(loop, cancellationToken);
                long cuts = _log.Index.Layout.Cuts.Count;
#pragma warning disable CA2016, MA0040 // Cancelling would lose the entry that the cursor has passed. The wait is one flush at most.
                Entry? next = await TakeAsync<EntryRead, Entry>(new EntryRead(_log, _visibility, loop), CancellationToken.None);
#pragma warning restore CA2016, MA0040
                if (next is not null)
                {
                    yield return next;
                    continue;
                }

                // Recheck after every wake-up, because truncation may have rewound the cursor.
                await _log.WaitOnceAsync(Position, cuts, _visibility, cancellationToken);
            }
        }
        finally
        {
            RemoveLoop(loop);
        }
    }

    /// <summary>
    /// Marks the delivered entries as processed, and persists the position according to the fsync schedule. Call it before you stop reading
    /// early. While several <see cref="ConsumeAsync"/> loops run, it leaves their current entries unfinished.
    /// </summary>
    /// <exception cref="StorageException">The position update failed.</exception>
    public ValueTask CommitAsync(CancellationToken cancellationToken = default) => MoveCoreAsync(to: null, cancellationToken);

    /// <summary>The synchronous version of <see cref="CommitAsync"/>.</summary>
    /// <exception cref="StorageException">The position update failed.</exception>
    public void Commit() => MoveCore(to: null);

    /// <summary>
    /// Seeks to <paramref name="to"/>, which must be between the log start and the visible end, inclusive. Persists the position according
    /// to the fsync schedule.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="to"/> is below the log start or beyond the visible end.</exception>
    /// <exception cref="StorageException">The position update failed.</exception>
    public ValueTask MoveAsync(Offset to, CancellationToken cancellationToken = default) => MoveCoreAsync(to, cancellationToken);

    /// <summary>The synchronous version of <see cref="MoveAsync"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="to"/> is out of range.</exception>
    /// <exception cref="StorageException">The position update failed.</exception>
    public void Move(Offset to) => MoveCore(to);

    /// <summary>
    /// Seeks to the first visible entry with a timestamp at or after <paramref name="time"/>, or to the visible end. Returns the new
    /// position.
    /// </summary>
    /// <exception cref="StorageException">The position update failed, or an entry could not be read.</exception>
    public async ValueTask<Offset> MoveToTimeAsync(EntryTimestamp time, CancellationToken cancellationToken = default)
    {
        Offset to = Offset.Min(_log.FindTime(time), _log.VisibleEnd(_visibility));
        await MoveAsync(to, cancellationToken);
        return to;
    }

    private void ThrowIfDeleted()
    {
        if (_isDeleted)
        {
            throw new CursorDeletedException(Topic, Name);
        }
    }

    private ReadResult PeekBatch(int bytesMax)
    {
        ThrowIfDeleted();
        return new BatchRead(_log, _visibility, bytesMax).Read(Position, Furthest) ?? Nothing();
    }

    private ReadResult Nothing() => ReadResult.Nothing(ReadOutcome.EndOfLog, Position, _log.Start, _log.VisibleEnd(_visibility));

    private async ValueTask MoveCoreAsync(Offset? to, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ValueTask<AppendResult> move = SeekOrCommit(to);
        _log.Kick();
        _ = await PartitionLog.Cancellable(move, cancellationToken);
    }

    private void MoveCore(Offset? to)
    {
        ValueTask<AppendResult> move = SeekOrCommit(to);
        _log.Kick(mayRunHere: true);
        _ = SyncWait.For(move);
    }

    private ValueTask<AppendResult> SeekOrCommit(Offset? to)
    {
        _log.ThrowIfNotWritable();
        ThrowIfDeleted();
        return to is { } target ? Seek(target) : StageCommit();
    }

    private ValueTask<AppendResult> Seek(Offset to)
    {
        Offset end = _log.VisibleEnd(_visibility);
        if (to < _log.Start || to > end)
        {
            throw new ArgumentOutOfRangeException(nameof(to), to, $"The cursor's new offset must be between {_log.Start} and {end}.");
        }

        lock (_gate)
        {
            _position = to;
            ForgetInFlight(Offset.Zero);
            return StageAndWait(to, isSeek: true);
        }
    }
}
