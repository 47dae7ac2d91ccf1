using System.Collections.Immutable;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>A queue's open letters in one partition. <paramref name="IsComplete"/> is false if the count has not reached the end.</summary>
internal readonly record struct OpenLetterCount(PartitionId Partition, long Count, Offset? First, bool IsComplete);

/// <summary>
/// Counts open dead letters. It remembers which offsets belong to a queue, so that each letter is read once. That cache is bounded, and any
/// node can build it. Thread-safe.
/// </summary>
internal sealed class OpenLetterCounter(
    IClusterView view, CommittedEnds ends, ClosedLetterStore store, Func<RecordMover> newMover, TimeProvider time)
{
    // A run takes 24 bytes, and a partition's entry as much as 16 runs.
    private const int RunsMax = 500_000;
    private const int RunsPerEntry = 16;

    private readonly Lock _gate = new();
    private readonly Dictionary<(PartitionId Partition, CursorName Queue), KnownLetters> _known = [];
    private readonly LetterIndex _index = new();
    private long _runs;

    /// <summary>Called with the number of open letters that this node has counted, and that are now below the log start offset.</summary>
    public Action<LetterQueue, long>? LettersLost { get; set; }

    public async Task<Result<OpenLetterCount[]>> CountAsync(LetterQueue queue)
    {
        long began = time.GetTimestamp();
        OpenLetterCount[] counts = new OpenLetterCount[queue.Letters.Partitions.Length];
        for (int number = 0; number < counts.Length; number++)
        {
            Result<OpenLetterCount> count = await CountAsync(queue, queue.Letters.PartitionId(number), began);
            if (count.Error is not null)
            {
                return count.Error;
            }

            counts[number] = count.Value;
        }

        return counts;
    }

    /// <summary>True if no letter has been written or deleted since the last count. Does not read which letters are closed.</summary>
    public async Task<bool> IsCurrentAsync(LetterQueue queue)
    {
        for (int number = 0; number < queue.Letters.Partitions.Length; number++)
        {
            PartitionId partition = queue.Letters.PartitionId(number);
            Offset? end = await ends.FindAsync(partition, CancellationToken.None);
            if (end is null || view.State.FindPartition(partition) is not { } metadata)
            {
                return false;
            }

            OffsetRange scanned = Find(queue, partition, metadata)?.Scanned ?? new OffsetRange(metadata.Start, metadata.Start);
            if (scanned.From < metadata.Start || scanned.To < end)
            {
                return false;
            }
        }

        return true;
    }

    private async Task<Result<OpenLetterCount>> CountAsync(LetterQueue queue, PartitionId partition, long began)
    {
        if (await ends.FindAsync(partition, CancellationToken.None) is not { } end
            || view.State.FindPartition(partition) is not { } metadata)
        {
            return BrokerError.EndUnavailable;
        }

        KnownLetters? known = Find(queue, partition, metadata);
        if (known is not null && await ReportLostAsync(queue, partition, known, metadata.Start) is { } unreported)
        {
            return unreported;
        }

        if (end <= metadata.Start || (known is { Runs.IsEmpty: true } && known.Scanned.From <= metadata.Start && known.Scanned.To >= end))
        {
            return new OpenLetterCount(partition, 0, null, IsComplete: true);
        }

        Result<ClosedLetters> closed = await store.ReadAsync(queue, partition);
        if (closed.Error is not null)
        {
            return closed.Error;
        }

        Offset from = closed.Value.SkipFrom(metadata.Start);
        known = (known?.From(from) ?? KnownLetters.At(from)) with { Newest = metadata.Last.Number };
        Result<KnownLetters> extended = await ExtendAsync(queue, partition, metadata, known, end, began);
        if (extended.Error is not null)
        {
            return extended.Error;
        }

        Remember(queue, partition, extended.Value);
        long count = 0;
        Offset? first = null;
        foreach (OffsetRange open in extended.Value.Runs.SelectMany(run => closed.Value.OpenIn(run.Offsets, run.Author)))
        {
            count += open.Count;
            first ??= open.From;
        }

        return new OpenLetterCount(partition, count, first, IsComplete: extended.Value.Scanned.To >= end);
    }

    private async Task<BrokerError?> ReportLostAsync(LetterQueue queue, PartitionId partition, KnownLetters known, Offset start)
    {
        if (known.Runs is not [var oldest, ..] || oldest.Offsets.From >= start)
        {
            return null;
        }

        Result<ClosedLetters> closed = await store.ReadAsync(queue, partition);
        if (closed.Error is not null)
        {
            return closed.Error;
        }

        long lost = known.Runs.Where(run => run.Offsets.From < start)
            .SelectMany(run => closed.Value.OpenIn(run.Offsets with { To = Offset.Min(run.Offsets.To, start) }, run.Author))
            .Sum(static open => open.Count);
        if (TryForget(queue, partition, known) && lost > 0)
        {
            LettersLost?.Invoke(queue, lost);
        }

        return null;
    }

    /// <summary>Returns false if a concurrent count has replaced the entry.</summary>
    private bool TryForget(LetterQueue queue, PartitionId partition, KnownLetters known)
    {
        lock (_gate)
        {
            if (!ReferenceEquals(_known.GetValueOrDefault((partition, queue.ClosingGroup)), known))
            {
                return false;
            }

            _known.Remove((partition, queue.ClosingGroup));
            _runs -= known.Runs.Length + RunsPerEntry;
            return true;
        }
    }

    private async Task<Result<KnownLetters>> ExtendAsync(
        LetterQueue queue, PartitionId partition, PartitionMetadata metadata, KnownLetters known, Offset end, long began)
    {
        RecordMover reader = newMover();
        ImmutableArray<LetterRun>.Builder runs = known.Runs.ToBuilder();
        Offset at = known.Scanned.To;
        while (at < end && runs.Count < RunsMax && time.GetElapsedTime(began) < LetterScan.StepTime)
        {
            if (_index.Copy(queue, partition, metadata, at, runs) is { } indexed)
            {
                at = indexed;
                continue;
            }

            PartitionRead read = await reader.ReadAsync(partition, at);
            if (read.Status == PartitionReadStatus.Unavailable)
            {
                return BrokerError.Unavailable(read.Reason);
            }

            if (RecordMover.EndOf(read, at) is not { } next)
            {
                break; // An open transaction hides the rest.
            }

            _index.Add(partition, metadata, new OffsetRange(at, next), read.Entries);
        }

        return known with { Scanned = known.Scanned with { To = at }, Runs = runs.DrainToImmutable() };
    }

    /// <summary>Returns null if nothing is known, or if the partition has lost the records that were read.</summary>
    private KnownLetters? Find(LetterQueue queue, PartitionId partition, PartitionMetadata metadata)
    {
        lock (_gate)
        {
            KnownLetters? known = _known.GetValueOrDefault((partition, queue.ClosingGroup));
            return known is not null && metadata.FindTruncation(known.Scanned.To, known.Newest) is null ? known : null;
        }
    }

    private void Remember(LetterQueue queue, PartitionId partition, KnownLetters known)
    {
        lock (_gate)
        {
            if (_known.Remove((partition, queue.ClosingGroup), out KnownLetters? before))
            {
                _runs -= before.Runs.Length + RunsPerEntry;
            }

            if (_runs + known.Runs.Length > RunsMax)
            {
                _known.Clear();
                _runs = 0;
            }

            _known[(partition, queue.ClosingGroup)] = known;
            _runs += known.Runs.Length + RunsPerEntry;
        }
    }

    /// <summary>All of a queue's letters within <paramref name="Scanned"/>, open or closed.</summary>
    private sealed record KnownLetters(OffsetRange Scanned, ImmutableArray<LetterRun> Runs, SegmentNumber Newest = default)
    {
        public static KnownLetters At(Offset start) => new(new OffsetRange(start, start), []);

        /// <summary>Forgets the letters below an offset. Returns null if the offset is outside the scanned ones.</summary>
        public KnownLetters? From(Offset start)
        {
            if (start < Scanned.From || start > Scanned.To)
            {
                return null;
            }

            IEnumerable<LetterRun> kept =
                from run in Runs
                where run.Offsets.To > start
                select run with { Offsets = run.Offsets with { From = Offset.Max(run.Offsets.From, start) } };
            return new KnownLetters(Scanned with { From = start }, [.. kept]);
        }
    }
}
