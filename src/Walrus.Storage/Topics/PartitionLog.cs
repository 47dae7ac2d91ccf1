using System.Collections.Concurrent;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Topics;
using Walrus.Storage.Topics.Cursors;
using Walrus.Storage.Topics.Times;

namespace Walrus.Storage;

/// <summary>
/// A partition's ordered log of entries. Thread-safe. A caller's appends are stored in call order, even if they are not awaited.
/// </summary>
public sealed partial class PartitionLog
{
    /// <summary>Default size limit of a batch read.</summary>
    internal const int ReadBytesDefault = 1024 * 1024;

    private readonly PartitionReader _reader;
    private readonly EngineContext _context;

    internal PartitionLog(TopicName topic, int number, PartitionIndex index, SegmentList segments, EngineContext context)
    {
        Topic = topic;
        Number = number;
        Index = index;
        SegmentList = segments;
        _context = context;
        Staging = new Staging(this, context);
        _reader = new PartitionReader(
            index, topic, context.Writer.Store.Salt, context.EntryCache, context.Decompressor, context.ReadAhead, context.Reads);
    }

    /// <summary>The name of the partition's topic.</summary>
    public TopicName Topic { get; }

    /// <summary>The zero-based number of this partition within its topic.</summary>
    public int Number { get; }

    /// <summary>The first offset that can be read.</summary>
    public Offset Start => Index.Start;

    /// <summary>The next offset to be written.</summary>
    public Offset End => Index.End;

    /// <summary>The end offset (exclusive) of flushed entries. Only <see cref="CutAsync"/> lowers it.</summary>
    internal Offset DurableEnd => Index.DurableEnd;

    /// <summary>
    /// Whether this partition's appends may use the free disk space that the store reserves for emergencies (a little more than the size of
    /// all journal files). Intended for small records that must be written before space can be freed, such as a cluster's metadata. Not
    /// persisted: it is false whenever the store is opened.
    /// </summary>
    internal bool UsesDiskReserve { get; set; }

    /// <summary>
    /// Whether a queued append that fails, as on a full disk, also fails the same producer's later appends, until that producer retries the
    /// failed sequence number or changes its epoch. Set it before the first append. Not persisted.
    /// </summary>
    internal bool PreventsSequenceGaps
    {
        get => FailedSequences is not null;
        set => FailedSequences = value ? FailedSequences ?? new() : null;
    }

    /// <summary>A snapshot of the partition's segments in offset order. The last segment is the open one.</summary>
    public IReadOnlyList<SegmentSpan> Segments => SegmentList.Segments;

    internal PartitionId Id => Index.Partition;

    internal PartitionIndex Index { get; }

    internal SegmentList SegmentList { get; }

    internal Staging Staging { get; }

    internal FailedSequences? FailedSequences { get; private set; }

    /// <summary>
    /// Appends one entry and completes according to the fsync schedule. The bytes are copied before the task is returned. Cancellation
    /// stops only the wait: the entry may still be written.
    /// </summary>
    /// <exception cref="EntryTooLargeException">A size limit is exceeded. Nothing was written.</exception>
    /// <exception cref="DiskFullException">Nothing was written. Free disk space and retry.</exception>
    /// <exception cref="FlushFailedException">The entry may or may not exist after the store is reopened.</exception>
    /// <exception cref="StorageException">The engine has failed or is closed.</exception>
    public ValueTask<AppendResult> AppendAsync(ReadOnlySpan<byte> value, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ThrowIfNotAppendable();
        return Cancellable(Staging.Append(value, blocks: false), cancellationToken);
    }

    /// <summary>
    /// Appends entries atomically as one batch. The batch is limited to 1,000,000 entries, to
    /// 17 MiB and to half a journal file. Otherwise behaves like
    /// <see cref="AppendAsync(ReadOnlySpan{byte}, CancellationToken)"/>.
    /// </summary>
    /// <exception cref="ArgumentException">The batch is empty.</exception>
    public ValueTask<AppendResult> AppendAsync(ReadOnlySpan<NewEntry> batch, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ThrowIfNotAppendable();
        return Cancellable(Staging.Append(batch, producer: null, blocks: false), cancellationToken);
    }

    /// <summary>
    /// Appends one entry and blocks until it is as durable as the fsync schedule requires. This is the fastest choice for a single writer,
    /// because the flush then runs on the caller's thread. With many concurrent writers, use the asynchronous version.
    /// </summary>
    public AppendResult Append(ReadOnlySpan<byte> value)
    {
        ThrowIfNotAppendable();
        return SyncWait.For(Staging.Append(value, blocks: true));
    }

    /// <summary>
    /// Reads whole batches from an offset, up to about <paramref name="bytesMax"/> bytes. Returns at least one entry if any is visible.
    /// Moves no cursor and takes no locks, but may read the disk. The caller must dispose the result.
    /// </summary>
    /// <exception cref="StoreCorruptException">The stored data is corrupt. Corrupt data is never skipped.</exception>
    /// <exception cref="TopicDeletedException">The topic was deleted.</exception>
    public ReadResult Read(Offset from, int bytesMax, Visibility visibility)
    {
        ThrowIfDeleted();
        return _reader.Read(from, bytesMax, visibility);
    }

    /// <summary>Returns the entry at exactly the given offset, or null if no entry is visible there.</summary>
    /// <exception cref="StoreCorruptException">The stored data is corrupt.</exception>
    /// <exception cref="TopicDeletedException">The topic was deleted.</exception>
    public Entry? ReadEntry(Offset at, Visibility visibility) => ReadNext(at, visibility) is { } found && found.Offset == at ? found : null;

    /// <summary>Returns the first visible entry at or after the offset, or null.</summary>
    internal Entry? ReadNext(Offset at, Visibility visibility)
    {
        ThrowIfDeleted();
        return _reader.ReadNext(at, visibility);
    }

    /// <summary>
    /// Returns the first offset whose timestamp is at or after <paramref name="time"/>, as Kafka's ListOffsets does (KIP-79). Returns the
    /// log end offset if there is none.
    /// </summary>
    /// <exception cref="TopicDeletedException">The topic was deleted.</exception>
    public Offset FindTime(EntryTimestamp time)
    {
        ThrowIfDeleted();
        return _reader.FindTime(time);
    }

    /// <summary>
    /// Returns the first offset that was appended less than <paramref name="age"/> ago, or the log end offset if there is none. The result
    /// may include entries that are older by up to one second plus a sixteenth of the age, but it never skips a newer entry. Uses the
    /// store's recorded append times, and entry timestamps only where those are missing. Returns the log start offset while time-based
    /// retention is suspended after a clock jump.
    /// </summary>
    /// <exception cref="StoreCorruptException">A batch that had to be read is corrupt.</exception>
    /// <exception cref="TopicDeletedException">The topic was deleted.</exception>
    internal Offset FindYounger(TimeSpan age)
    {
        ThrowIfDeleted();
        StoreClock clock = _context.Times.Clock;
        if (clock.IsDoubted)
        {
            return Start;
        }

        Offset end = End;
        AppendTimeIndex times = Index.Times;
        long limit = clock.Now - (long)age.TotalMilliseconds;
        if (times.Spans is [var first, ..] && Start < first.From && first.Begin > limit)
        {
            return Offset.Min(FindTime(new EntryTimestamp(clock.Wall.UnixMilliseconds - (long)age.TotalMilliseconds)), first.From);
        }

        return Offset.Max(Start, Offset.Min(times.FirstAfter(limit) ?? end, end));
    }

    /// <summary>
    /// Returns the highest log start offset that would still keep at least <paramref name="bytes"/> of stored data, for size-based
    /// retention. The result may keep about 64 KiB more.
    /// </summary>
    /// <exception cref="TopicDeletedException">The topic was deleted.</exception>
    internal Offset FindWithin(long bytes)
    {
        ThrowIfDeleted();
        return StoredBytes.FirstWithin(Index, bytes);
    }

    /// <summary>
    /// Returns how long ago the entries from offset <paramref name="from"/> to <paramref name="end"/> were appended, as one age per offset
    /// range. A replica receives the result in <see cref="ReplicaOrigin.Ages"/>. The first range may start before <paramref name="from"/>.
    /// </summary>
    /// <exception cref="TopicDeletedException">The topic was deleted.</exception>
    internal IReadOnlyList<StoredAge> AgesOf(Offset from, Offset end)
    {
        ThrowIfDeleted();
        StoreClock clock = _context.Times.Clock;
        AppendTimeIndex times = Index.Times.From(from);
        if (clock.IsDoubted)
        {
            return [new StoredAge(from, TimeSpan.Zero)];
        }

        List<StoredAge> ages = [];
        if (times.Spans is [var known, ..] && from < known.From)
        {
            ages.Add(new StoredAge(from, AgeOfUnknown(known)));
        }

        ages.AddRange(times.Spans.Where(span => span.From < end).Select(span => new StoredAge(span.From, Age(span.End))));
        return ages;

        // Estimates the age of entries without a recorded append time from the last entry's timestamp.
        TimeSpan AgeOfUnknown(AppendTimeRange known)
        {
            try
            {
                TimeSpan byTimestamp = ReadEntry(new Offset(known.From.Value - 1), Visibility.Written) is { } last
                    ? StoreClock.Between(last.Timestamp.UnixMilliseconds, clock.Wall.UnixMilliseconds)
                    : TimeSpan.Zero;
                TimeSpan ofNextEntry = Age(known.Begin);
                return byTimestamp > ofNextEntry ? byTimestamp : ofNextEntry;
            }
            catch (StorageException)
            {
                return Age(known.Begin); // A later read will report the corruption.
            }
        }

        TimeSpan Age(long time) => StoreClock.Between(time, clock.Now);
    }

    /// <summary>Completes when <paramref name="offset"/> is visible. Does not poll, and keeps waiting across truncations.</summary>
    /// <exception cref="EngineClosedException">The engine was disposed during the wait.</exception>
    /// <exception cref="EngineFailedException">The engine has failed, so no more entries will be appended.</exception>
    /// <exception cref="TopicDeletedException">The topic was deleted before or during the wait.</exception>
    public async ValueTask WaitForAsync(Offset offset, Visibility visibility, CancellationToken cancellationToken = default)
    {
        ThrowIfDeleted();
        while (offset >= Index.VisibleEnd(visibility))
        {
            await WaitOnceAsync(offset, Index.Layout.Cuts.Count, visibility, cancellationToken);
        }
    }

    /// <summary>Waits for one change of the end offset or a truncation. The caller must recheck its condition.</summary>
    internal ValueTask WaitOnceAsync(Offset offset, long cuts, Visibility visibility, CancellationToken cancellationToken) =>
        Index.Signal(visibility).WaitUnlessAsync(
            static wait => wait.Log.HasChanged(wait.offset, wait.cuts, wait.visibility),
            (Log: this, offset, cuts, visibility),
            cancellationToken);

    private bool HasChanged(Offset offset, long cuts, Visibility visibility)
    {
        if (offset < Index.VisibleEnd(visibility) || Index.Layout.Cuts.Count != cuts)
        {
            return true;
        }

        ThrowIfDeleted();

        // This runs after subscribing to the signal. An engine failure after this check therefore fails the wait.
        _context.Health.ThrowIfFailed();
        return false;
    }

    /// <summary>
    /// Rolls over: seals the open segment at its exact end offset and opens the next segment. Does nothing if the open segment is empty or
    /// is no longer <paramref name="expected"/>, as on a retry. Returns the segment that is open afterwards. The change is durable
    /// according to the fsync schedule.
    /// </summary>
    internal ValueTask<SegmentSpan> SealSegmentAsync(SegmentNumber expected, CancellationToken cancellationToken = default) =>
        RunAsync(new SealSegmentCommand(this, expected, _context), cancellationToken);

    /// <summary>
    /// Removes all entries below <paramref name="start"/> and returns the new log start offset. Later reads below that offset are out of
    /// range. Disk space is freed in the background. Does nothing if the entries are already removed. The change is durable regardless of
    /// the fsync schedule. Works on a full disk.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="start"/> is beyond the end.</exception>
    /// <exception cref="StorageException">The topic was deleted, or the engine has failed or is closed.</exception>
    public async ValueTask<Offset> TrimAsync(Offset start, CancellationToken cancellationToken = default) =>
        await RunAsync(NewTrim(start), cancellationToken);

    internal Offset VisibleEnd(Visibility visibility) => Index.VisibleEnd(visibility);

    internal void ThrowIfNotWritable()
    {
        _context.Health.ThrowIfNotWritable();
        ThrowIfDeleted();
    }

    private async ValueTask<T> RunAsync<T>(JournalCommand<T> command, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ThrowIfNotWritable();
        return await _context.Committer.RunAsync(command, cancellationToken);
    }

    private void ThrowIfNotAppendable()
    {
        ThrowIfNotWritable();
        if (!UsesDiskReserve)
        {
            _context.Reserve.ThrowIfShort();
        }
    }

    private void ThrowIfDeleted()
    {
        if (Index.IsDeleted)
        {
            throw new TopicDeletedException(Topic);
        }
    }

    internal CursorMoveCommand NewCursorMove(Cursor cursor) => new(cursor, _context.Requests, _context.FlushesEach);

    internal void Add(StagedWork work) => _context.Committer.Add(work);

    internal void Kick() => Kick(mayRunHere: _context.WritesAtOnce);

    internal void Kick(bool mayRunHere) => _context.Committer.Kick(mayRunHere);

    internal static ValueTask<T> Cancellable<T>(ValueTask<T> task, CancellationToken cancellationToken) =>
        task.IsCompleted || !cancellationToken.CanBeCanceled
            ? task
            : new ValueTask<T>(task.AsTask().WaitAsync(cancellationToken));
}
