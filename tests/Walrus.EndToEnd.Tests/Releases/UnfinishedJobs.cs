using System.Collections.Concurrent;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>A running worker that leaves a blocked key, dead letters and pending scheduled records, and finishes them on request.</summary>
/// <remarks>The worker sends only requests that the older release knows, as an application on that release's package does.</remarks>
internal sealed class UnfinishedJobs : IAsyncDisposable
{
    private const string Topic = "jobs";
    private const string Delayed = "jobs.delayed";
    private const string Group = "workers";
    private const string Letters = "workers.dead";
    private const string AcceptsLetters = "errors.deadletterqueue.group.enable";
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
        await _walrus.Admin.CreateTopicAsync(Letters, settings: new SettingsPatch().WithConfig(AcceptsLetters, "true"));
        await _walrus.Admin.ConfigureGroupAsync(Group, new Dictionary<string, string?>(StringComparer.Ordinal)
        {
            ["errors.deadletterqueue.topic.name"] = Letters,
            ["errors.deadletterqueue.copy.record.enable"] = "true",
            ["share.delivery.count.limit"] = "1000",
            ["walrus.share.order"] = "key",
            ["walrus.share.backoff.ms"] = "2000",
            ["walrus.share.backoff.max.ms"] = "2000",
        });
        _working = WorkAsync();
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

    private async Task WorkAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                IReadOnlyList<Delivery> jobs =
                    await _walrus.Admin.ReceiveBatchAsync(Topic, Group, 4, TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(1));
                await Task.WhenAll(jobs.Select(HandleAsync));
            }
            catch (WalrusException)
            {
                // A node is restarting. The queue delivers the records again.
            }
        }
    }

    private Task HandleAsync(Delivery job)
    {
        string value = job.Data.Text!;
        if (!_isRepaired && value == Blocker)
        {
            return job.ReleaseAsync();
        }

        if (!_isRepaired && value.StartsWith("bad", StringComparison.Ordinal))
        {
            return job.RejectAsync($"cannot handle {value}", CancellationToken.None);
        }

        _handled.Enqueue(value);
        return job.AckAsync();
    }
}
