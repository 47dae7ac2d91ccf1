namespace Walrus.Benchmarks;

/// <summary>What to measure, for how long a line, with entries of which size, and where.</summary>
internal sealed record BenchOptions(string What, TimeSpan Time, int EntryBytes, string Directory)
{
    /// <summary>Bytes of the large store's entries.</summary>
    public long StoreBytes { get; init; } = 20_000_000_000;

    /// <summary>How many times a leader is killed; null takes each benchmark's own number.</summary>
    public int? Kills { get; init; }

    /// <summary>How long a topic may take no entries, in the middle of all outages of a kind; null measures only.</summary>
    public TimeSpan? OutageMax { get; init; }

    /// <summary>How many sealed segments the node has that is timed from its start.</summary>
    public long SealedSegments { get; init; } = 100_000;

    /// <summary>How often a figure of the broker is measured; the median counts.</summary>
    public int Runs { get; init; } = 5;

    /// <summary>How long the broker's steady state is watched.</summary>
    public TimeSpan Steady { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>Where librdkafka's rdkafka_performance is; null looks on PATH.</summary>
    public string? PerformanceTool { get; init; }

    /// <summary>The <c>walrus</c> of an earlier build, which this one is held against.</summary>
    public string? OlderProgram { get; init; }

    public bool Wants(string part) => What == part || What == "all";
}
