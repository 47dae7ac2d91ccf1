using Walrus.Cli.Bench.Run;
using Walrus.Cli.Infrastructure;
using Walrus.Client;

namespace Walrus.Cli.Bench.Nodes;

/// <summary>Samples the metrics of all nodes during the measurement.</summary>
internal sealed class ClusterUsageMonitor : IDisposable
{
    /// <summary>Sampling interval for node resource usage.</summary>
    public static readonly TimeSpan NodeInterval = TimeSpan.FromSeconds(1);

    private readonly HttpClient _http = new() { Timeout = CommandSession.CliConnectTimeout };
    private readonly NodeWatch[] _nodes;
    private readonly TimeProvider _time;

    public ClusterUsageMonitor(IEnumerable<ServerAddress> addresses, TimeProvider time)
    {
        _nodes = [.. addresses.Select(address => new NodeWatch(address, _http))];
        _time = time;
    }

    public IReadOnlyList<NodeUsage> Usages => [.. _nodes.Select(node => node.Usage)];

    /// <summary>This process's CPU time during the measurement.</summary>
    public TimeSpan Own { get; private set; }

    /// <summary>Samples until the measurement ends.</summary>
    public async Task RunAsync(BenchWindow window)
    {
        await UntilAsync(() => window.Begins, () => window.Ends);
        var own = Environment.CpuUsage.TotalTime;
        while (_time.GetTimestamp() < window.Ends)
        {
            await LookAsync();
            var next = _time.GetTimestamp() + (long)(NodeInterval.TotalSeconds * _time.TimestampFrequency);
            await UntilAsync(() => next, () => window.Ends);
        }

        Own = Environment.CpuUsage.TotalTime - own;
        await LookAsync();
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    private Task LookAsync() => Task.WhenAll(_nodes.Select(node => node.LookAsync(CancellationToken.None)));

    /// <summary>Waits until the earlier of two timestamps. Polls in short steps, because the measurement can end early.</summary>
    private async Task UntilAsync(Func<long> when, Func<long> end)
    {
        while (Math.Min(when(), end()) is var until && _time.GetTimestamp() is var now && now < until)
        {
            var left = _time.GetElapsedTime(now, until);
            await Task.Delay(left < Step ? Rounded(left) : Step, _time);
        }
    }

    private static TimeSpan Step { get; } = TimeSpan.FromMilliseconds(50);

    private static TimeSpan Rounded(TimeSpan time) => TimeSpan.FromMilliseconds(Math.Ceiling(time.TotalMilliseconds));
}
