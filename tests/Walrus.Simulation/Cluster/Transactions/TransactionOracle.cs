using System.Globalization;

namespace Walrus.Simulation.Cluster;

/// <summary>What a client did with a transaction. Each of its values ends with <c>Number</c>.</summary>
internal sealed record SimTransaction(string Id, int Number)
{
    public long? CommitSentAt { get; set; }

    public bool IsAcknowledged { get; set; }
}

/// <summary>The records that a reader got from an offset range (end exclusive).</summary>
internal sealed record VisibleRange(string Topic, long From, long To, IReadOnlyList<(long Offset, string Value)> Records);

/// <summary>Checks the invariants of docs/internals/decisions/0033-transactions.md from what clients send and receive.</summary>
internal sealed class TransactionOracle(ClusterWorld world)
{
    private readonly List<SimTransaction> _transactions = [];
    private readonly List<VisibleRange> _reads = [];
    private readonly List<(string Topic, long Offset, long SeenAt)> _stableOffsets = [];

    public SimTransaction Begin(string id)
    {
        _transactions.Add(new SimTransaction(id, _transactions.Count));
        return _transactions[^1];
    }

    public void Read(VisibleRange range)
    {
        foreach ((long offset, string value) in range.Records)
        {
            Demand(Of(value).CommitSentAt is not null, "NoUncommittedRead", $"offset {offset} of {range.Topic} showed '{value}'.");
        }

        _reads.Add(range);
    }

    public void StableOffset(string topic, long offset, long sentAt)
    {
        long before =
            _stableOffsets.Where(seen => seen.Topic == topic && seen.SeenAt < sentAt).Select(seen => seen.Offset).DefaultIfEmpty().Max();
        Demand(offset >= before, "StableOffsetNeverGoesBack", $"{topic} reported {offset} after {before}.");
        _stableOffsets.Add((topic, offset, world.Loop.Now));
    }

    /// <summary>Compares everything that clients saw with a topic's final content and the groups' committed offsets.</summary>
    public void Judge(VisibleRange log, IReadOnlyDictionary<string, long> inputs)
    {
        foreach ((string id, long count) in inputs)
        {
            long[] outputs = [.. log.Records.Where(record => Of(record.Value).Id == id).Select(record => Field(record.Value, 1))];
            Demand(
                outputs.SequenceEqual(Enumerable.Range(0, (int)count).Select(input => (long)input)),
                "ExactlyOnce",
                $"{id} has committed {count} inputs, but {log.Topic} has {string.Join(' ', outputs)}.");
        }

        SimTransaction? lost =
            _transactions.Except(log.Records.Select(record => Of(record.Value))).FirstOrDefault(one => one.IsAcknowledged);
        Demand(lost is null, "ExactlyOnce", $"{log.Topic} lacks the committed {lost}.");
        foreach (VisibleRange read in _reads.Where(read => read.Topic == log.Topic))
        {
            Demand(
                read.Records.SequenceEqual(log.Records.Where(record => record.Offset >= read.From && record.Offset < read.To)),
                "ReadsAreRepeatable",
                $"offsets {read.From} to {read.To} of {log.Topic} first showed only {string.Join(' ', read.Records)}.");
        }

        foreach ((_, long stable, long seenAt) in _stableOffsets.Where(seen => seen.Topic == log.Topic))
        {
            Demand(
                log.Records.All(record => record.Offset >= stable || Of(record.Value).CommitSentAt <= seenAt),
                "StableOffsetPrecedesOpen",
                $"{log.Topic} reported {stable} while a transaction before that offset was open.");
        }
    }

    private static void Demand(bool holds, string rule, string otherwise)
    {
        if (!holds)
        {
            throw new ClusterViolationException(rule, otherwise);
        }
    }

    private static long Field(string value, int index) => long.Parse(value.Split(' ')[index], CultureInfo.InvariantCulture);

    private SimTransaction Of(string value) => _transactions[(int)Field(value, 2)];
}
