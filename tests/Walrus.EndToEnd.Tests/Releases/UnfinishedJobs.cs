using System.Collections.Concurrent;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>A running worker that leaves a blocked key, dead letters and pending scheduled records, and finishes them on request.</summary>
internal sealed class UnfinishedJobs : IAsyncDisposable
{
    private const string Topic = "jobs";
    private const string Delayed = "jobs.delayed";
    private const string Group = "workers";
    private const string Blocker = "blocker";

    private readonly WalrusConnection _walrus;
    private readonly ConcurrentQueue<string> _handled = [];
    private readonly CancellationTokenSource _stop = new();
    private Task _working = Task.CompletedTask;
    private volatile bool _isRepaired;
    private int _rounds;

    public UnfinishedJobs(string servers) => _walrus = new WalrusConnection(servers);

    public async Task StartAsync()
    {
        await _walrus.Admin.CreateTopicAsync(Topic, partitions: 3);
        await _walrus.Admin.CreateScheduleAsync(Topic, Delayed, TimeSpan.FromDays(1));
        await _walrus.Producer.ProduceAsync(Topic, "blocked", Blocker);
        TimeSpan backoff = TimeSpan.FromSeconds(2);
        QueueOptions options = new() { Concurrency = 4, OrderByKey = true, DeliveryLimit = 1_000, Backoff = backoff, MaxBackoff = backoff };
        _working = _walrus.Consumer.ProcessAsync<string>(Topic, Group, HandleAsync, options, _stop.Token);
    }

    /// <summary>Adds one unfinished job of each kind, and waits until the worker has passed them.</summary>
    public async Task AddRoundAsync()
    {
        int round = _rounds++;
        await _walrus.Producer.ProduceAsync(Topic, "blocked", $"blocked {round}");
        await _walrus.Producer.ProduceAsync(Delayed, "scheduled", $"scheduled {round}");
        await _walrus.Producer.ProduceAsync(Topic, $"key {round}", $"bad {round}");
        await _walrus.Producer.ProduceAsync(Topic, $"key {round}", $"good {round}");

        await UntilHandledAsync([$"good {round}"]);

        _handled.Distinct().ShouldBe(Values("good"));
    }

    /// <summary>Ends the failures and the schedule's delay, retries the letters one by one, and checks that every job runs.</summary>
    public async Task FinishAsync()
    {
        _isRepaired = true;
        DeadLetterListDocument open = await _walrus.Admin.ListDeadLettersAsync(new(Topic, Group));
        open.Letters.Select(static letter => letter.Reason).Distinct().ShouldBe(Values("cannot handle bad"), ignoreOrder: true);
        foreach (DeadLetterDocument letter in open.Letters)
        {
            RetryDeadLettersRequest retry = new(Topic, Group) { Filter = new() { Letters = [letter.Id] } };
            (await _walrus.Admin.RetryDeadLettersAsync(retry)).Republished.ShouldBe(1);
        }

        await _walrus.Admin.ConfigureAsync(Delayed, new SettingsPatch().WithConfig("walrus.schedule.delay.ms", "0"));

        await UntilHandledAsync([.. Values("bad"), .. Values("blocked"), .. Values("scheduled")]);
        string[] blockedKey = [Blocker, .. Values("blocked")];
        _handled.Distinct().Intersect(blockedKey).ShouldBe(blockedKey);
        (await _walrus.Admin.ListDeadLettersAsync(new(Topic, Group))).Total.ShouldBe(0);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _working;
        await _walrus.DisposeAsync();
        _stop.Dispose();
    }

    private IEnumerable<string> Values(string kind) => Enumerable.Range(0, _rounds).Select(round => $"{kind} {round}");

    private Task UntilHandledAsync(string[] values) => Wait.UntilAsync(
        () => Task.FromResult(!values.Except(_handled).Any()),
        "the jobs are handled",
        () => $"Missing: {string.Join(", ", values.Except(_handled))}. The worker is {_working.Status}.");

    private Task HandleAsync(QueueRecord<string> job, CancellationToken cancellationToken)
    {
        if (!_isRepaired && job.Value == Blocker)
        {
            job.Release();
        }
        else if (!_isRepaired && job.Value.StartsWith("bad", StringComparison.Ordinal))
        {
            job.Reject($"cannot handle {job.Value}");
        }
        else
        {
            _handled.Enqueue(job.Value);
        }

        return Task.CompletedTask;
    }
}
