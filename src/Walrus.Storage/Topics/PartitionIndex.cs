using System.Collections.Immutable;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;
using Walrus.Storage.Topics.Times;

namespace Walrus.Storage.Topics;

/// <summary>
/// What is known of a partition's log without reading it: where its entries lie and how far it goes. The committer's role writes it,
/// the flusher publishes the durable end. Readers take no lock, unless the newest entries are in an open batch (<see cref="DirectAppend"/>): a look at
/// <see cref="End"/> has that closed first.
/// </summary>
internal sealed class PartitionIndex(PartitionId partition, Offset start, Offset end, PartitionLayout found) : FlushedLog
{
    private static readonly ulong _timeStep = (ulong)Limits.StoredTimeStep.TotalMilliseconds;

    /// <summary>Held for every move of an end other than by an append: cuts, and the flusher, which may be about to publish what was cut.</summary>
    private readonly Lock _endGate = new();
    private PartitionLayout _layout = found;
    private volatile Committer? _openIn;
    private int _batchesInFile;
    private long _start = start.Value;
    private bool _isDeleted;
    private long _end = end.Value;
    private long _durableEnd = end.Value;
    private long _capturedEnd;
    private StoredTimes _times = StoredTimes.None;

    public PartitionId Partition { get; } = partition;

    /// <summary>The offset that the next batch gets; ahead of <see cref="End"/> while a group is being written. For the committer's role only.</summary>
    public Offset Next { get; private set; } = end;

    /// <summary>The first offset that can be read. Never decreases.</summary>
    public Offset Start => new(Volatile.Read(ref _start));

    /// <summary>The start that stands in the journal; ahead of <see cref="Start"/> until it is durable. For the committer's role only.</summary>
    public Offset RecordedStart { get; set; } = start;

    /// <summary>True once the topic's deletion stands in the journal: nothing may be written for the partition any more.</summary>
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

    /// <summary>Past the last entry that is known to be on disk. Decreases only by a cut.</summary>
    public Offset DurableEnd => new(Volatile.Read(ref _durableEnd));

    /// <summary>The present layout. Entries below <see cref="End"/> as read before this call are in it.</summary>
    public PartitionLayout Layout => Volatile.Read(ref _layout);

    /// <summary>When the entries were stored.</summary>
    public StoredTimes Times
    {
        get => Volatile.Read(ref _times);
        init => _times = value;
    }

    /// <summary>When that was written down last, by the machine's clock; null when it is to be with the next batch. For the committer's role only.</summary>
    public EntryTimestamp? TimedAt { get; set; }

    /// <summary>Raised after <see cref="End"/> moved.</summary>
    public ChangeSignal Written { get; } = new();

    /// <summary>Raised after <see cref="DurableEnd"/> moved.</summary>
    public ChangeSignal Flushed { get; } = new();

    public Offset VisibleEnd(Visibility visibility) => visibility == Visibility.Durable ? DurableEnd : End;

    /// <summary>A visible end and the layout that holds what lies below it, of one and the same history.</summary>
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
    /// Adds a batch at <see cref="Next"/>, or behind a hole; readers see it after <see cref="Publish"/>. Of its own offsets <paramref name="holes"/> have no
    /// entry. Under the committer's role.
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

    /// <summary>Whether it is to be written down with the next batch when that is stored. Under the committer's role.</summary>
    public bool IsTimeDue(EntryTimestamp now) =>
        TimedAt is not { } at || (ulong)(now.UnixMilliseconds - at.UnixMilliseconds) >= _timeStep;

    /// <summary>
    /// It was written down that entries from <paramref name="from"/> on are stored from <paramref name="time"/> on. Under the committer's role.
    /// </summary>
    public void Stored(Offset from, long time) => ImmutableInterlocked.Update(ref _times, static (present, mark) => present.With(mark.From, mark.Time), (From: from, Time: time));

    /// <summary>The store's clock was set back to <paramref name="now"/>.</summary>
    public void SetBack(long now) => ImmutableInterlocked.Update(ref _times, static (present, latest) => present.NotAfter(latest), now);

    /// <summary>
    /// The kernel has all batches that were added. Under the committer's role. A full fence stands behind the store of the end
    /// (<see cref="ChangeSignal.Raise"/>): waiters and the flusher's list (<see cref="FlushedLog.IsTouched"/>) are looked at after it.
    /// </summary>
    public void Publish()
    {
        Volatile.Write(ref _end, Next.Value);
        _openIn = null;
        Written.Raise();
    }

    /// <summary>
    /// Until the next <see cref="Publish"/>, entries are acknowledged that only the open batch of <paramref name="committer"/> holds. Wakes the waiters once:
    /// their next look closes the batch. Under the committer's role.
    /// </summary>
    public void PublishOpen(Committer committer)
    {
        _openIn = committer;
        Written.Raise();
    }

    /// <summary>A generation's entries have moved to a pack. Called by the keeper, beside appends.</summary>
    public void Repack(Generation generation, PackedRun packed) =>
        ImmutableInterlocked.Update(ref _layout, (present, added) => present.WithPacked(generation, added).From(Start), packed);

    /// <summary>Packs gave way to another, in which the partition's run is <paramref name="merged"/>, or null when none of it was alive.</summary>
    public void Repack(IReadOnlySet<PackReader> replaced, PackedRun? merged) =>
        ImmutableInterlocked.Update(ref _layout, (present, added) => present.WithMerged(replaced, added).From(Start), merged);

    /// <summary>What lies below <paramref name="start"/> is gone for good.</summary>
    public void TrimTo(Offset start)
    {
        Volatile.Write(ref _start, start.Value);
        ImmutableInterlocked.Update(ref _layout, static (present, first) => present.From(first), start);
        ImmutableInterlocked.Update(ref _times, static (present, first) => present.From(first), start);
    }

    /// <summary>
    /// Applies a cut to <paramref name="end"/> that is in the journal: readers no longer see what lay beyond it, and the next batch begins there. The ends are
    /// lowered before the layout changes, so a reader that sees the old layout before and after reading an end has read an old end, or none beyond the cut.
    /// Under the committer's role. A run with nothing left above the start is removed at once, or the packer would drop it while it is appended to.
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

    /// <summary>The topic's deletion stands in the journal. Under the committer's role.</summary>
    public void MarkDeleted() => Volatile.Write(ref _isDeleted, true);

    /// <summary>The deletion is durable: nothing can be read any more, and waiters get <paramref name="reason"/>.</summary>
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
