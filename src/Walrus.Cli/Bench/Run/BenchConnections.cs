using Walrus.Cli.Bench.Plan;
using Walrus.Cli.Infrastructure;
using Walrus.Client;

namespace Walrus.Cli.Bench.Run;

/// <summary>Owns the benchmark's connections, which are spread round-robin over the nodes.</summary>
internal sealed class BenchConnections : IAsyncDisposable
{
    private readonly List<IAsyncDisposable> _all = [];

    public BenchConnections(BenchPlan plan, TimeProvider time)
    {
        var putting = plan.Batch > 1 ? 0 : plan.Producers;
        Putters = [.. Enumerable.Range(0, putting).Select(number => Keep(NewClient(plan, plan.Nodes[number % plan.Nodes.Count], time)))];
        Batchers = [.. Enumerable.Range(0, plan.Producers - putting).Select(number => Keep(NewProducer(plan, number, time)))];
        Takers =
        [
            .. Enumerable.Range(0, plan.Consumers)
            .Select(number => Keep(NewClient(plan, plan.Nodes[(plan.Producers + number) % plan.Nodes.Count], time))),
        ];
    }

    /// <summary>The clients that write one entry per operation.</summary>
    public IReadOnlyList<WalrusClient> Putters { get; }

    /// <summary>The producers that write batches.</summary>
    public IReadOnlyList<WalrusProducer> Batchers { get; }

    /// <summary>The consumer clients.</summary>
    public IReadOnlyList<WalrusClient> Takers { get; }

    /// <summary>Connects the clients before the measurement, with limited concurrency.</summary>
    public async Task ConnectAsync(CancellationToken cancellationToken)
    {
        foreach (var some in Putters.Concat(Takers).Chunk(64))
        {
            await Task.WhenAll(some.Select(client => client.ConnectAsync(cancellationToken)));
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var link in _all)
        {
            await link.DisposeAsync();
        }
    }

    public static WalrusClient NewClient(BenchPlan plan, ServerAddress node, TimeProvider time) => new(new WalrusClientOptions
    {
        Host = node.Host,
        Port = node.Port,
        RequestTimeout = plan.Timeout,
        ConnectTimeout = plan.Timeout < CommandSession.CliConnectTimeout ? plan.Timeout : CommandSession.CliConnectTimeout,
        MaxInFlight = Math.Max(plan.Depth, WalrusClientOptions.InFlightRequestsDefault),
        TimeProvider = time,
        Security = plan.Security,
    });

    private static WalrusProducer NewProducer(BenchPlan plan, int number, TimeProvider time) => new(new WalrusProducerOptions
    {
        Servers = [.. plan.Nodes.Skip(number % plan.Nodes.Count), .. plan.Nodes.Take(number % plan.Nodes.Count)],
        BatchBytes = Math.Max(plan.EntryBytes * plan.Batch, 1),
        TimeProvider = time,
        Security = plan.Security,
    });

    private T Keep<T>(T link)
        where T : IAsyncDisposable
    {
        _all.Add(link);
        return link;
    }
}
