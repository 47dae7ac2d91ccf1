using Walrus.Cli.Bench.Latency;
using Walrus.Cli.Bench.Nodes;
using Walrus.Cli.Bench.Plan;
using Walrus.Cli.Bench.Report;
using Walrus.Cli.Infrastructure;
using Walrus.Client;

namespace Walrus.Cli.Bench.Run;

/// <summary>
/// Runs a benchmark. The first Ctrl-C ends the measurement, prints the report and deletes the topics. A second Ctrl-C stops waiting for
/// that cleanup.
/// </summary>
internal sealed class BenchRunner(CommandSession session, BenchPlan plan, bool isQuiet) : IDisposable
{
    private readonly CancellationTokenSource _leave = new();

    /// <summary>Returns the report, or null if interrupted before the measurement.</summary>
    public async Task<BenchReport?> RunAsync(CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        session.Context.Interrupts.SendTo(() => (stop.IsCancellationRequested ? _leave : stop).Cancel());
        await using var client = BenchConnections.NewClient(plan, plan.Nodes[0], session.Time);
        await client.ConnectAsync(stop.Token);
        var topics = new BenchTopics(plan, client);
        try
        {
            return await MeasureAsync(topics, stop.Token);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            if (!plan.Keep && await topics.DeleteAsync(_leave.Token) is { } problem)
            {
                session.Note(problem);
            }

            session.Context.Interrupts.SendTo(null);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _leave.Dispose();

    private async Task<BenchReport> MeasureAsync(BenchTopics topics, CancellationToken stop)
    {
        await topics.MakeAsync(session.Warn, stop);
        if (plan.Workload == BenchWorkload.Consume)
        {
            await topics.FillAsync(stop);
        }

        await using var links = new BenchConnections(plan, session.Time);
        await links.ConnectAsync(stop);
        var window = new BenchWindow(session.Time, plan.WarmUp, plan.Duration);
        var load = new BenchLoad(plan, session.Time, window);
        using var nodes = new ClusterUsageMonitor(plan.Http, session.Time);
        using var displayed = new CancellationTokenSource();
        var display = isQuiet
            ? Task.CompletedTask
            : new BenchDisplay(session.Context.Console, window, load, session.Time).RunAsync(displayed.Token);
        await using (stop.Register(window.Close))
        {
            var watching = nodes.RunAsync(window);
            await EndAsync(load.RunAsync(links, stop), links, window);
            await watching;
        }

        await displayed.CancelAsync();
        await display;
        return Report(window, load, nodes, stop.IsCancellationRequested);
    }

    /// <summary>Waits for the workers to finish. Closes their connections if they are still running when the grace period ends.</summary>
    private async Task EndAsync(Task load, BenchConnections links, BenchWindow window)
    {
        var time = session.Time;
        while (!load.IsCompleted && !window.IsDrained(time.GetTimestamp()) && !_leave.IsCancellationRequested)
        {
            await Task.WhenAny(load, Task.Delay(ClusterUsageMonitor.NodeInterval, time, CancellationToken.None));
        }

        if (!load.IsCompleted)
        {
            await links.DisposeAsync();
        }

        await load;
    }

    private BenchReport Report(BenchWindow window, BenchLoad load, ClusterUsageMonitor nodes, bool wasStopped)
    {
        LoadRecorder[] loads = plan.Workload switch
        {
            BenchWorkload.Produce => [load.Put],
            BenchWorkload.Consume => [load.Taken],
            _ => [load.Put, load.Taken],
        };
        var early = wasStopped ? BenchReport.Interrupted
            : plan.Workload == BenchWorkload.Consume && window.Length < plan.Duration
                ? "nothing was left to consume; raise --entries for a longer run"
            : null;
        return new BenchReport(
            plan,
            window.Length,
            [.. loads.Select(each => each.Result())],
            nodes.Usages,
            nodes.Own,
            LatencySummary.Of(load.Pace.Lateness),
            load.Pace.Unsent,
            early);
    }
}
