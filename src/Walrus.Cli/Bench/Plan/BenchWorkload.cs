namespace Walrus.Cli.Bench.Plan;

/// <summary>The benchmark workloads.</summary>
internal enum BenchWorkload
{
    Produce,

    /// <summary>Consumes entries that were written beforehand.</summary>
    Consume,

    /// <summary>Measures the latency from producer to a waiting consumer.</summary>
    EndToEnd,

    /// <summary>Half of the connections produce and half consume.</summary>
    Mixed,
}
