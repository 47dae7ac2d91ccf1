namespace Walrus.Benchmarks.Kafka.Comparison.Faults;

/// <summary>The kinds of work that each client does at the same time.</summary>
internal enum Work
{
    Write,
    Transaction,
    Group,
}

/// <summary>A broker's confirmation that the first <c>Count</c> records of a partition are written, copied or consumed.</summary>
internal sealed record Acknowledgement(Work Work, int Partition, long Count, DateTimeOffset At, TimeSpan Latency)
{
    public static Acknowledgement Parse(string line)
    {
        string[] fields = line.Split(' ');
        return new Acknowledgement(
            Enum.Parse<Work>(fields[0]),
            int.Parse(fields[1]),
            long.Parse(fields[2]),
            DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(fields[3])),
            TimeSpan.FromMicroseconds(long.Parse(fields[4])));
    }

    public override string ToString() => $"{Work} {Partition} {Count} {At.ToUnixTimeMilliseconds()} {(long)Latency.TotalMicroseconds}";
}

/// <summary>The acknowledgements in a client's file, which has one per line. The last line may be incomplete.</summary>
internal sealed class ClientHistory(string text)
{
    private readonly ILookup<(Work, int), Acknowledgement> _acknowledgements =
        text.Split('\n').SkipLast(1).Select(Acknowledgement.Parse).ToLookup(static one => (one.Work, one.Partition));

    /// <summary>Returns the kinds of work that have made no progress on some partition in an interval.</summary>
    public Work[] FindStalled(DateTimeOffset from, DateTimeOffset to) =>
        [.. Enum.GetValues<Work>().Where(work => ByPartition(work, from, to).Any(static partition => !partition.Any()))];

    /// <summary>Returns the longest time in an interval for which one partition had no acknowledgement.</summary>
    public TimeSpan LongestGap(Work work, DateTimeOffset from, DateTimeOffset to) => ByPartition(work, from, to).Max(partition =>
    {
        DateTimeOffset[] times = [from, .. partition.Select(static one => one.At), to];
        return times.Zip(times.Skip(1), static (earlier, later) => later - earlier).Max();
    });

    /// <summary>Returns the p99 in milliseconds of the writes that were acknowledged in an interval, or NaN if there are none.</summary>
    public double WriteP99(DateTimeOffset from, DateTimeOffset to)
    {
        TimeSpan[] latencies = [.. ByPartition(Work.Write, from, to).SelectMany(static all => all, static (_, one) => one.Latency).Order()];
        return latencies.Length == 0 ? double.NaN : latencies[latencies.Length * 99 / 100].TotalMilliseconds;
    }

    /// <summary>Returns the number of acknowledged records of each partition.</summary>
    public long[] Counts(Work work) =>
        [.. ByPartition(work, DateTimeOffset.MinValue, DateTimeOffset.MaxValue).Select(static all => all.LastOrDefault()?.Count ?? 0)];

    private IEnumerable<IEnumerable<Acknowledgement>> ByPartition(Work work, DateTimeOffset from, DateTimeOffset to) =>
        Enumerable.Range(0, FaultCluster.Partitions)
            .Select(partition => _acknowledgements[(work, partition)].Where(one => one.At >= from && one.At < to));
}
