namespace Walrus.Benchmarks.Broker;

/// <summary>The broker against the limits of the machine. <c>broker</c> is all parts, each has a name of its own, too.</summary>
internal static class BrokerBench
{
    private const string All = "broker";

    private static readonly Dictionary<string, Func<BenchOptions, GoalTable, Task>> Measures = new(StringComparer.Ordinal)
    {
        ["broker-put"] = PutRate.MeasureAsync,
        ["broker-get"] = ConsumeRate.MeasureAsync,
        ["broker-cluster"] = ClusterShare.MeasureAsync,
        ["broker-latency"] = PutLatency.MeasureAsync,
        ["broker-idle"] = IdleNode.MeasureAsync,
        ["broker-scale"] = Scaling.MeasureAsync,
        ["broker-steady"] = SteadyState.MeasureAsync,
        ["broker-grants"] = GrantsCost.MeasureAsync,
        ["broker-older"] = BesideOlder.MeasureAsync,
        ["broker-older-durable"] = BesideOlder.MeasureDurableAsync,
        ["broker-older-burst"] = BesideOlder.MeasureAfterBurstAsync,
        ["broker-older-forwarded"] = BesideOlder.MeasureForwardedAsync,
        ["broker-older-topics"] = BesideOlder.MeasureTopicsAsync,
        ["broker-older-produce"] = BesideOlder.MeasureProduceAsync,
        ["broker-older-engine"] = static (options, table) => EngineBesideOlder.MeasureAsync(options, table, flushes: false),
        ["broker-older-engine-durable"] = static (options, table) => EngineBesideOlder.MeasureAsync(options, table, flushes: true),
    };

    public static IReadOnlyList<string> Parts { get; } = [All, .. Measures.Keys];

    public static async Task MeasureAsync(BenchOptions options)
    {
        GoalTable table = new(Console.Out);
        string[] wanted = [.. Measures.Keys.Where(part => options.Wants(All) || options.Wants(part))];
        if (wanted.Length > 0)
        {
            table.Head(options.Runs);
        }

        foreach (string part in wanted)
        {
            await Measures[part](options, table);
        }
    }
}
