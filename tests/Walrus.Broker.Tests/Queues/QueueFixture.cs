using System.Globalization;
using System.Text;
using Walrus.Client;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Queues;

/// <summary>A restartable node with the queue that <c>groups create-queue jobs workers</c> creates.</summary>
public abstract class QueueFixture : IAsyncLifetime
{
    protected const string Letters = "workers.dead";

    protected WalrusCluster Cluster { get; private set; } = null!;

    protected WalrusClient Client { get; private set; } = null!;

    protected string Address => Cluster.ConnectionString;

    public async ValueTask InitializeAsync()
    {
        Cluster = await WalrusCluster.StartAsync(new WalrusBrokerOptions { HttpPort = 0 }, nodes: 1);
        Client = Connect(Address);
        await RunAsync("groups create-queue jobs workers");
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await Cluster.DisposeAsync();
    }

    protected Task<string> RunAsync(string line) => WalrusCli.RunAsync(ArgumentsOf(line));

    protected Task<string> FailAsync(string line) => WalrusCli.FailAsync(ArgumentsOf(line));

    protected Task<string> NotesAsync(string line) => WalrusCli.NotesAsync(ArgumentsOf(line));

    protected async Task RestartAsync()
    {
        await Client.DisposeAsync();
        Cluster.Kill(1);
        await Cluster.RestartAsync(1);
        Client = Connect(Address);
    }

    /// <summary>Produces a job, and waits for its dead letter.</summary>
    protected async Task RejectAsync(string key, string value, string reason)
    {
        await Client.PutAsync(Topic, new EntryData(value) { Key = Encoding.UTF8.GetBytes(key) });
        await (await Client.NextAsync()).ShouldHaveSingleItem().RejectAsync(reason, CancellationToken.None);
        await Client.UntilAsync(static at => at.Lag == 0);
    }

    protected async Task<long[]> OpenOffsetsAsync(WalrusClient? client = null) =>
        [.. (await (client ?? Client).ListDeadLettersAsync(new(Topic, Group))).Letters.Select(static letter => letter.Id.Offset)];

    protected async Task<IEnumerable<string?>> NextValuesAsync() =>
        (await Client.NextAsync()).Select(static delivery => Encoding.UTF8.GetString(delivery.Entry.Payload.Span));

    protected async Task UntilAsync(string series, Func<double, bool> holds)
    {
        using HttpClient http = new();
        string? line = null;
        await Wait.UntilAsync(FindAsync, $"{series} has the expected value", () => line ?? "no series");

        async Task<bool> FindAsync()
        {
            string[] lines = (await http.GetStringAsync(new Uri(Cluster.HttpAddressOf(1), "metrics"))).Split('\n');
            line = Array.Find(lines, one => one.StartsWith($"{series} ", StringComparison.Ordinal));
            return line is not null && holds(double.Parse(line[series.Length..], CultureInfo.InvariantCulture));
        }
    }

    private string[] ArgumentsOf(string line) => [.. line.Split(' '), "--addr", Address];
}
