using System.Collections.Immutable;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;
using Walrus.Storage.Topics.Times;

namespace Walrus.Storage.Topics;

/// <summary>
/// A partition's in-memory index and offsets. The committer updates the index, and the flusher advances <see cref="DurableEnd"/>. Reads are
/// lock-free, except that reading <see cref="End"/> first finishes any batch that <see cref="DirectAppend"/> is still filling.
/// </summary>
internal sealed class PartitionIndex(PartitionId partition, Offset start, Offset end, PartitionLayout found) : FlushedLog
{
    private static readonly ulong TimeStep = (ulong)AppendTimeBody.StoredTimeStep.TotalMilliseconds;

    /// <summary>Prevents the flusher from publishing a durable end that a concurrent truncation has removed.</summary>
    private readonly Lock _endGate = new();
    private PartitionLayout _layout = found;
    private volatile Committer? _openIn;
    private int _batchesInFile;
    private long _start = start.Value;
    private bool _isDeleted;
    private long _end = end.Value;
    private long _durableEnd = end.Value;
    private long _capturedEnd;
    private AppendTimeIndex _times = AppendTimeIndex.None;

    public PartitionId Partition { get; } = partition;

    /// <summary>
    /// The offset that the next batch gets. Ahead of <see cref="End"/> during a group commit. Requires the journal write lock.
    /// </summary>
    public Offset Next { get; private set; } = end;

    /// <summary>The first offset that can be read. Never decreases.</summary>
    public Offset Start => new(Volatile.Read(ref _start));

    /// <summary>
    /// The log start offset written to the journal. Ahead of <see cref="Start"/> until flushed. Requires the journal write lock.
    /// </summary>
    public Offset RecordedStart { get; set; } = start;

    /// <summary>True once the topic's delete record is written. No further writes are allowed.</summary>
    public bool IsDeleted => Volatile.Read(ref _isDeleted);

    /// <summary>The next offset to be written.</summary>
    public Offset End
    {
        get
        {
            _openIn?.AwaitClosedBatch();
            return new Offset(Volatile.Read(ref _end));
        }
    }

    /// <summary>The end offset (exclusive) of flushed entries. Only truncation lowers it.</summary>
    public Offset DurableEnd => new(Volatile.Read(ref _durableEnd));

    /// <summary>
    /// The current map of which files hold the partition's offsets. It covers all entries below any value of <see cref="End"/> that was
    /// read earlier.
    /// </summary>
    public PartitionLayout Layout => Volatile.Read(ref _layout);

    /// <summary>The times at which the partition's offset ranges were appended, used for time-based retention.</summary>
    public AppendTimeIndex Times
    {
        get => Volatile.Read(ref _times);
        init => _times = value;
    }

    /// <summary>
    /// The wall-clock time at which this partition's append time was last written to the journal for time-based retention. Null makes the
    /// next append write it. Requires the journal write lock.
    /// </summary>
    public EntryTimestamp? TimedAt { get; set; }

    /// <summary>Raised after <see cref="End"/> moved.</summary>
    public ChangeSignal Written { get; } = new();

    /// <summary>Raised after <see cref="DurableEnd"/> moved.</summary>
    public ChangeSignal Flushed { get; } = new();

    public Offset VisibleEnd(Visibility visibility) => visibility == Visibility.Durable ? DurableEnd : End;

    /// <summary>
    /// Returns the map of which files hold the partition's offsets, and the visible end offset, with no truncation between reading the two.
    /// </summary>
    public PartitionLayout View(Visibility visibility, out Offset end)
    {
        PartitionLayout before = Layout;
        while (true)
        {
            end = VisibleEnd(visibility);
            PartitionLayout layout = Layout;
            if (ReferenceEquals(before.Cuts, layout.Cuts))
            {
                return layout;
            }

            before = layout;
        }
    }

    public ChangeSignal Signal(Visibility visibility) => visibility == Visibility.Durable ? Flushed : Written;

    /// <summary>
    /// Indexes a batch, which becomes visible at <see cref="Publish"/>. <paramref name="holes"/> counts its offsets without an entry.
    /// Requires the journal write lock.
    /// </summary>
    public void Add(JournalFile file, in BatchSlot slot, int holes = 0)
    {
        PartitionLayout layout = _layout;
        JournalRun? run = layout.Journaled.Length > 0 && ReferenceEquals(layout.Journaled[^1].File, file) ? layout.Journaled[^1] : null;
        if (run is null)
        {
            run = new JournalRun(file, Next, _batchesInFile);
            _batchesInFile = 0;
            run.Add(slot, holes);
            ImmutableInterlocked.Update(ref _layout, static (present, added) => present.WithRun(added), run);
        }
        else
        {
            run.Add(slot, holes);
        }

        _batchesInFile++;
        Next = slot.Next;
    }

    /// <summary>
    /// True if the current time must be written to the journal before the next batch. Time-based retention uses these times, which are
    /// written about once a second during appends. Requires the journal write lock.
    /// </summary>
    public bool IsTimeDue(EntryTimestamp now) =>
        TimedAt is not { } at || (ulong)(now.UnixMilliseconds - at.UnixMilliseconds) >= TimeStep;

    /// <summary>Records the append time of entries starting at <paramref name="from"/>. Requires the journal write lock.</summary>
    public void Stored(Offset from, long time, long? copiedAge = null) => ImmutableInterlocked.Update(
        ref _times, static (present, mark) => present.With(mark.From, mark.Time, mark.Age), (From: from, Time: time, Age: copiedAge));

    /// <summary>Clamps the recorded append times after the store's retention clock was set back to <paramref name="now"/>.</summary>
    public void SetBack(long now) => ImmutableInterlocked.Update(ref _times, static (present, latest) => present.NotAfter(latest), now);

    /// <summary>
    /// Makes the written batches visible to readers. Requires the journal write lock. The flusher needs a full memory fence between this
    /// store of the end offset and the next read of <see cref="FlushedLog.IsTouched"/>, and <see cref="ChangeSignal.Raise"/> provides it.
    /// </summary>
    public void Publish()
    {
        Volatile.Write(ref _end, Next.Value);
        _openIn = null;
        Written.Raise();
    }

    /// <summary>
    /// Signals to readers that acknowledged entries are in a batch that is still being filled. The next read finishes that batch. Requires
    /// the journal write lock.
    /// </summary>
    public void PublishOpen(Committer committer)
    {
        _openIn = committer;
        Written.Raise();
    }

    /// <summary>
    /// Redirects reads of one journal file's entries to the pack (immutable data file) that archives them. Safe to call concurrently with
    /// appends.
    /// </summary>
    public void Repack(Generation generation, PackedRun packed) =>
        ImmutableInterlocked.Update(ref _layout, (present, added) => present.WithPacked(generation, added).From(Start), packed);

    /// <summary>
    /// Redirects this partition's reads from data files that were merged to the resulting file. <paramref name="merged"/> is null if all of
    /// its entries in those files were deleted.
    /// </summary>
    public void Repack(IReadOnlySet<PackReader> replaced, PackedRun? merged) =>
        ImmutableInterlocked.Update(ref _layout, (present, added) => present.WithMerged(replaced, added).From(Start), merged);

    /// <summary>Advances the log start offset.</summary>
    public void TrimTo(Offset start)
    {
        Volatile.Write(ref _start, start.Value);
        ImmutableInterlocked.Update(ref _layout, static (present, first) => present.From(first), start);
        ImmutableInterlocked.Update(ref _times, static (present, first) => present.From(first), start);
    }

    /// <summary>
    /// Applies a truncation that was written to the journal. Requires the journal write lock. Lowers the end offsets before replacing
    /// <see cref="Layout"/>, because <see cref="View"/> relies on that order. If a journal file is left without any of the partition's
    /// entries, its batch index is removed at once. Otherwise archiving could drop that index while new batches are being added to it.
    /// </summary>
    public void CutTo(Offset end)
    {
        Next = end;
        lock (_endGate)
        {
            Volatile.Write(ref _end, Math.Min(_end, end.Value));
            Volatile.Write(ref _durableEnd, Math.Min(_durableEnd, end.Value));
            _capturedEnd = Math.Min(_capturedEnd, end.Value);
        }

        ImmutableInterlocked.Update(ref _layout, (present, cut) => present.CutTo(cut).From(Start), end);
        ImmutableInterlocked.Update(ref _times, static (present, cut) => present.CutTo(cut), end);
        TimedAt = null;

        // Readers that wait at a removed offset have to check again.
        Written.Raise();
        Flushed.Raise();
    }

    /// <summary>Marks the partition as deleted. Called under the journal write lock after the topic's delete record is written.</summary>
    public void MarkDeleted() => Volatile.Write(ref _isDeleted, true);

    /// <summary>
    /// Makes all entries unreadable and fails waiters with <paramref name="reason"/>. Called once the topic's deletion is durable.
    /// </summary>
    public void DropAll(TopicDeletedException reason)
    {
        TrimTo(End);
        Written.End(reason);
        Flushed.End(reason);
    }

    /// <inheritdoc/>
    public override void CaptureEnd()
    {
        lock (_endGate)
        {
            _capturedEnd = Volatile.Read(ref _end);
        }
    }

    /// <inheritdoc/>
    public override void PublishDurable()
    {
        lock (_endGate)
        {
            if (_capturedEnd <= _durableEnd)
            {
                return;
            }

            Volatile.Write(ref _durableEnd, _capturedEnd);
        }

        Flushed.Raise();
    }
}
