using System.Runtime.InteropServices;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Consecutive letters of one queue.</summary>
internal readonly record struct LetterRun(OffsetRange Offsets, LetterAuthor Author)
{
    /// <summary>Appends this run to earlier ones.</summary>
    public void AddTo(IList<LetterRun> runs)
    {
        if (runs is [.., var last] && last.Offsets.To == Offsets.From && last.Author == Author)
        {
            runs[^1] = last with { Offsets = last.Offsets with { To = Offsets.To } };
        }
        else
        {
            runs.Add(this);
        }
    }
}

/// <summary>
/// Remembers the letters of all queues in the part of each dead-letter partition that was read last, so that the queues of one topic share
/// one read. It is emptied when it is full. No I/O; thread-safe.
/// </summary>
internal sealed class LetterIndex
{
    // A run takes 24 bytes, and a queue's names at most as much as 48 runs.
    private const int RunsMax = 500_000;
    private const int RunsPerEntry = 48;

    private readonly Lock _gate = new();
    private readonly Dictionary<PartitionId, Scan> _scans = [];
    private long _runs;

    /// <summary>Adds the queue's letters from an offset to <paramref name="runs"/>. Returns their end, or null if unknown.</summary>
    public Offset? Copy(LetterQueue queue, PartitionId partition, PartitionMetadata metadata, Offset from, IList<LetterRun> runs)
    {
        lock (_gate)
        {
            if (Find(partition, metadata) is not { } scan || from < scan.Offsets.From || from >= scan.Offsets.To)
            {
                return null;
            }

            Span<LetterRun> known = CollectionsMarshal.AsSpan(scan.Queues.GetValueOrDefault((queue.Source.Name, queue.Group)));
            foreach (LetterRun run in known[Sorted.Find<LetterRun, Offset>(known, from, static (in run, at) => run.Offsets.To <= at)..])
            {
                new LetterRun(run.Offsets with { From = Offset.Max(run.Offsets.From, from) }, run.Author).AddTo(runs);
            }

            return scan.Offsets.To;
        }
    }

    /// <summary>Adds the records of one read. A read that does not continue the known part replaces it.</summary>
    public void Add(PartitionId partition, PartitionMetadata metadata, OffsetRange read, IReadOnlyList<Entry> records)
    {
        List<((TopicName, string) Queue, LetterRun Run)> letters = [];
        foreach (Entry record in records)
        {
            if (DeadLetterFormat.QueueOf(record) is var (topic, group) && DeadLetterFormat.Parse(record, topic, group) is { } letter)
            {
                letters.Add(((topic, group), new LetterRun(new OffsetRange(record.Offset, record.Offset.Next), letter.Author)));
            }
        }

        lock (_gate)
        {
            Scan scan = Continue(partition, metadata, read.From);
            foreach (((TopicName, string) queue, LetterRun run) in letters.Where(letter => letter.Run.Offsets.From >= scan.Offsets.To))
            {
                List<LetterRun> runs = CollectionsMarshal.GetValueRefOrAddDefault(scan.Queues, queue, out bool exists) ??= [];
                int before = runs.Count;
                run.AddTo(runs);
                Count(scan, runs.Count - before + (exists ? 0 : RunsPerEntry));
            }

            scan.Offsets = scan.Offsets with { To = Offset.Max(scan.Offsets.To, read.To) };
            scan.Newest = metadata.Last.Number;
        }
    }

    private Scan Continue(PartitionId partition, PartitionMetadata metadata, Offset from)
    {
        if (_runs > RunsMax)
        {
            _scans.Clear();
            _runs = 0;
        }

        if (Find(partition, metadata) is { } known && known.Offsets.From <= from && from <= known.Offsets.To)
        {
            return known;
        }

        _runs -= _scans.GetValueOrDefault(partition)?.Runs ?? 0;
        Scan scan = _scans[partition] = new Scan { Offsets = new OffsetRange(from, from) };
        Count(scan, RunsPerEntry);
        return scan;
    }

    private void Count(Scan scan, int runs)
    {
        scan.Runs += runs;
        _runs += runs;
    }

    private Scan? Find(PartitionId partition, PartitionMetadata metadata) =>
        _scans.GetValueOrDefault(partition) is { } scan && metadata.FindTruncation(scan.Offsets.To, scan.Newest) is null ? scan : null;

    private sealed class Scan
    {
        public Dictionary<(TopicName Topic, string Group), List<LetterRun>> Queues { get; } = [];

        public OffsetRange Offsets { get; set; }

        public SegmentNumber Newest { get; set; }

        public long Runs { get; set; }
    }
}
