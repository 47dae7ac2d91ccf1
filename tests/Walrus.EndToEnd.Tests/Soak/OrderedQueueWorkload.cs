using System.Collections.Concurrent;
using Walrus.Client;

namespace Walrus.EndToEnd.Tests.Soak;

/// <summary>Two instances of typed workers share a queue with key order. Some handlers fail, and consecutive jobs share a key.</summary>
internal sealed class OrderedQueueWorkload(Site site) : ISoakWorkload
{
    private const string Group = "ordered-workers";
    private const int JobsPerSecond = 40;
    private const int Keys = 50;
    private const int RunLength = 4;

    private readonly ConcurrentQueue<int> _handled = [];
    private volatile int _acknowledged;

    public string Topic => "ordered-jobs";

    public long Progress => _handled.Count;

    public Task CreateAsync() => site.CreateTopicAsync(Topic);

    public async Task RunAsync(CancellationToken stop)
    {
        await using WalrusConnection first = site.ConnectAsGroupMember();
        await using WalrusConnection second = site.ConnectAsGroupMember();
        Task producing = Pace.RepeatAsync(TimeSpan.FromSeconds(1), ProduceAsync, stop);
        await Task.WhenAll(DrainAsync(first, _handled, producing), DrainAsync(second, _handled, producing));
        RecordAudit.None(Topic, "unhandled", Enumerable.Range(0, _acknowledged).Except(_handled));

        async Task ProduceAsync()
        {
            var jobs = Enumerable.Range(_acknowledged, JobsPerSecond).Select(static job => new ProducerRecord<int>($"{KeyOf(job)}", job));
            await first.Producer.ProduceBatchAsync(Topic, jobs, CancellationToken.None);
            _acknowledged += JobsPerSecond;
        }
    }

    public Func<Site, Task> Checkpoint()
    {
        int acknowledged = _acknowledged;
        return async target =>
        {
            await using WalrusConnection walrus = target.ConnectAsGroupMember();
            var jobs = await walrus.Reader.ReadAsync<int>(Topic).Select(static job => (job.Partition, (long)job.Value)).ToListAsync();
            RecordAudit.Check(Topic, jobs, acknowledged);
            await DrainAsync(walrus, [], Task.CompletedTask);
        };
    }

    private static int KeyOf(int job) => job / RunLength % Keys;

    /// <summary>Handles jobs until the producer has ended and none is left. Only a duplicate may follow a later job of its key.</summary>
    private async Task DrainAsync(WalrusConnection walrus, ConcurrentQueue<int> handled, Task producing)
    {
        using CancellationTokenSource done = new();
        QueueOptions options = new() { Concurrency = 8, OrderByKey = true, DeliveryLimit = 100, Backoff = TimeSpan.FromMilliseconds(100) };
        Task working = walrus.Consumer.ProcessAsync<int>(Topic, Group, HandleAsync, options, done.Token);
        try
        {
            await await Task.WhenAny(producing, working);
            await Wait.UntilAsync(async () => (await walrus.Admin.GroupAsync(Topic, Group)).Partitions.All(static one => one.Lag == 0));
        }
        finally
        {
            await done.CancelAsync();
            await working;
        }

        RecordAudit.InOrder(Group, handled.Distinct().Select(static job => (KeyOf(job), (long)job)));

        async Task HandleAsync(QueueRecord<int> job, CancellationToken cancellationToken)
        {
            await Task.Yield();
            if (job.Value % 7 == 0 && job.DeliveryCount == 1)
            {
                throw new InvalidOperationException("The first attempt fails.");
            }

            handled.Enqueue(job.Value);
        }
    }
}
