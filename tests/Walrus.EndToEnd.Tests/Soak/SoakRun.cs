using Confluent.Kafka;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Soak;

/// <summary>Runs all workloads during the faults. Then audits the cluster, its mirror and its last backup.</summary>
internal sealed class SoakRun(SoakCluster cluster, Site site, SoakLog log)
{
    private static readonly TimeSpan FaultInterval = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan BackupInterval = TimeSpan.FromMinutes(2);

    private readonly ISoakWorkload[] _mirrored =
        [new CountingWorkload(site, log), new GroupWorkload(site, log, GroupProtocol.Classic, expires: false)];

    private readonly ISoakWorkload[] _others =
    [
        new SchemaWorkload(site, log),
        new QueueWorkload(site, log),
        new OrderedQueueWorkload(site),
        new ScheduleWorkload(site, log),
        new AccountWorkload(site, log),
    ];

    private readonly GroupWorkload _expiring = new(site, log, GroupProtocol.Consumer, expires: true);
    private readonly List<string> _failedAudits = [];
    private Dictionary<ISoakWorkload, Func<Site, Task>> _backedUp = [];
    private TimeSpan _backedUpAt;
    private int _mirrorExits;

    private ISoakWorkload[] Workloads => [.. _mirrored, .. _others, _expiring];

    private string Backups => Path.Combine(site.Folder, "backups");

    public async Task RunAsync(TimeSpan duration, Random random)
    {
        await using TestCluster standby = await TestCluster.StartAsync(1, Site.Configure);
        Site mirrored = new(standby);
        await Task.WhenAll(site.CreateUserAsync(), mirrored.CreateUserAsync());
        await Task.WhenAll(Workloads.Select(static workload => workload.CreateAsync()));
        ClientConfig login = new(site.Kafka) { SaslUsername = "admin" }; // Reading the queues' progress needs `all` on the cluster.
        await File.WriteAllLinesAsync(Path.Combine(standby.Folder, "source"), login.Select(static one => $"{one.Key}={one.Value}"));
        string[] source = [site.Servers, "app-*", "tiered", "--source-config", "source"];
        await LoadAsync(duration, random, () => mirrored.StartCli(["mirror", "run", .. source]));
        TimeSpan loaded = log.Now;
        await AuditAsync("cluster", site, Checkpoint(Workloads));
        await mirrored.RunCliAsync(["mirror", "promote", .. source, "--wait", "2m"]);
        await AuditAsync("mirror", mirrored, Checkpoint(_mirrored));
        await AuditBackupAsync();
        _mirrorExits.ShouldBe(0, "The mirror exited: see its logs.");
        CheckGrowth(loaded);
    }

    private void CheckGrowth(TimeSpan loaded)
    {
        if (loaded < GrowthCheck.DurationMin)
        {
            log.Note($"Growth is not checked in a run of under {GrowthCheck.DurationMin.TotalMinutes} minutes");
            return;
        }

        Sample[] samples = [.. log.Samples.Where(static sample => sample.Series == "node 1")];
        Trend[] trends = [.. NodeSampler.Allowances.Select(plot => GrowthCheck.TrendOf(samples, plot.Key, plot.Value, loaded))];
        Array.ForEach(trends, trend => log.Note($"Node 1: {trend}"));
        trends.Where(static trend => trend.KeepsGrowing).ShouldBeEmpty();
    }

    private static Dictionary<ISoakWorkload, Func<Site, Task>> Checkpoint(ISoakWorkload[] workloads) =>
        workloads.ToDictionary(static workload => workload, static workload => workload.Checkpoint());

    /// <summary>The first task that ends stops the others. Only the faults end by themselves without a failure.</summary>
    private async Task LoadAsync(TimeSpan duration, Random random, Func<ChildProcess> startMirror)
    {
        using CancellationTokenSource stop = new();
        Task[] tasks =
        [
            .. Workloads.Select(workload => workload.RunAsync(stop.Token)),
            new NodeSampler(cluster.Nodes, log).RunAsync(stop.Token),
            Pace.RepeatAsync(FaultInterval, () => MirrorAsync(startMirror, stop.Token), stop.Token),
            Pace.RepeatAsync(BackupInterval, BackUpAsync, stop.Token),
            InjectFaultsAsync(log.Now + duration, random, stop.Token),
        ];
        Task first = await Task.WhenAny(tasks);
        log.Note($"The load ends. {first.Exception?.InnerException}");
        await stop.CancelAsync();

        // A client that hangs in native code ignores the cancellation.
        await Task.WhenAll([first, .. tasks]).WaitAsync(Wait.LongTimeout, TimeProvider.System, CancellationToken.None);
    }

    /// <summary>Each round has every kind of fault. All workloads must advance between two faults.</summary>
    private async Task InjectFaultsAsync(TimeSpan end, Random random, CancellationToken stop)
    {
        await AdvanceAsync(stop);
        do
        {
            Fault[] round = Enum.GetValues<Fault>();
            random.Shuffle(round);
            foreach (Fault fault in round.TakeWhile(_ => !stop.IsCancellationRequested))
            {
                await cluster.InjectAsync(fault, random, site);
                await AdvanceAsync(stop);
            }
        }
        while (log.Now < end && !stop.IsCancellationRequested);

        // The audit needs a backup that was made under load, and after the last fault began.
        await Wait.UntilAsync(() => stop.IsCancellationRequested || _backedUpAt > log.Faults.Last().Start, Wait.LongTimeout);
    }

    private async Task AdvanceAsync(CancellationToken stop)
    {
        await Pace.DelayAsync(FaultInterval, stop);
        await Task.WhenAll(Workloads.Select(workload =>
        {
            long before = workload.Progress;
            return Wait.UntilAsync(
                () => Task.FromResult(stop.IsCancellationRequested || workload.Progress > before), $"{workload.Topic} advances", () => "");
        }));
    }

    /// <summary>An exit fails the run only at its end, so that the audits still take place.</summary>
    private async Task MirrorAsync(Func<ChildProcess> start, CancellationToken stop)
    {
        await using ChildProcess mirror = start();
        if (await Task.WhenAny(mirror.Errors.Ended, Pace.DelayAsync(Timeout.InfiniteTimeSpan, stop)) == mirror.Errors.Ended)
        {
            _mirrorExits++;
            log.Note($"The mirror exited with {await mirror.WaitForExitAsync()}");
        }

        await log.SaveAsync($"mirror-{mirror.Id}", mirror.Errors.Text);
    }

    /// <summary>A backup may fail during a fault, if it says so.</summary>
    private async Task BackUpAsync()
    {
        (TimeSpan start, var checks) = (log.Now, Checkpoint(Workloads));
        Finished end = await site.TryCliAsync("backup", Backups, "--keep", "3", "--quiet");
        log.Note($"A backup exited with {end.ExitCode} after {(log.Now - start).TotalSeconds:F0} s. {end.Errors}");
        if (end.ExitCode == 0)
        {
            (_backedUp, _backedUpAt) = (checks, start);
        }
    }

    /// <summary>Continues after wrong records, because the other audits show how far the damage reaches.</summary>
    private async Task AuditAsync(string name, Site target, Dictionary<ISoakWorkload, Func<Site, Task>> checks)
    {
        foreach ((ISoakWorkload workload, Func<Site, Task> check) in checks)
        {
            try
            {
                await check(target);
                log.Note($"The {name} passed the audit of {workload.Topic}");
            }
            catch (InvalidDataException failure)
            {
                _failedAudits.Add($"The {name} FAILED the audit of {workload.Topic}: {failure.Message}");
                log.Note(_failedAudits[^1]);
            }
        }
    }

    /// <summary>Also plants losses in the restored cluster, which the audit must report.</summary>
    private async Task AuditBackupAsync()
    {
        await using TestCluster empty = await TestCluster.StartAsync(1, Site.Configure);
        Site restored = new(empty);
        await restored.RunCliAsync("restore", Backups);
        await AuditAsync("restored backup", restored, _backedUp);
        _failedAudits.ShouldBeEmpty();
        foreach (ISoakWorkload workload in Workloads.Except([_expiring]))
        {
            await restored.DeleteFirstRecordAsync(workload.Topic);
            InvalidDataException loss = await Should.ThrowAsync<InvalidDataException>(() => _backedUp[workload](restored));
            loss.Message.ShouldContain("1 lost");
            log.Note($"The audit found a planted loss: {loss.Message}");
        }
    }
}
