using System.Globalization;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Kafka;
using Walrus.EndToEnd.Tests.Kafka.Moving;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Soak;

/// <summary>One queue with a native consumer and, if there is a Java client, share consumers that are killed regularly.</summary>
internal sealed class QueueWorkload(Site site, SoakLog log) : ISoakWorkload
{
    private const string Group = "workers";
    private const string DeadLetters = "dead";
    private const int JobsPerSecond = 20;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly QueueLedger _ledger = new();
    private volatile int _acknowledged;

    public string Topic => "jobs";

    public long Progress => _ledger.ConfirmedCount;

    public async Task CreateAsync()
    {
        await site.CreateTopicAsync(Topic);
        await site.CreateTopicAsync(DeadLetters, "errors.deadletterqueue.group.enable=true");
        await site.RunCliAsync(
            "groups", "config", Group, $"errors.deadletterqueue.topic.name={DeadLetters}", "errors.deadletterqueue.copy.record.enable=true",
            "share.auto.offset.reset=earliest", "walrus.share.backoff.ms=200");
        await (ShareProgram.Missing is null ? ShareProgram.CompileAsync(site.Folder) : Task.CompletedTask);
    }

    public async Task RunAsync(CancellationToken stop)
    {
        await using WalrusClient client = site.Connect();
        using IProducer<int, string> producer = site.CreateProducer<string>();
        await Task.WhenAll(
            Pace.RepeatAsync(Second, ProduceAsync, stop), Pace.RepeatAsync(Second / 4, () => ConsumeAsync(client, _ledger), stop),
            RunShareConsumersAsync(stop));
        await DrainAsync(client, _ledger);
        RecordAudit.None(Topic, "redelivered", _ledger.Returned);

        async Task ProduceAsync()
        {
            await Task.WhenAll(Enumerable.Range(_acknowledged, JobsPerSecond).Select(number =>
                producer.ProduceAsync(Topic, new() { Key = number, Value = $"{number}" }, CancellationToken.None)));
            _acknowledged += JobsPerSecond;
        }
    }

    public Func<Site, Task> Checkpoint()
    {
        (int acknowledged, long now) = (_acknowledged, QueueLedger.Now);
        return async target =>
        {
            var jobs = CountingApplication.Read<int, string>(target.Kafka, Topic);
            RecordAudit.Check(Topic, jobs.ConvertAll(static job => (job.Partition, (long)job.Key)), acknowledged);
            await using WalrusClient client = target.Connect();
            QueueLedger remaining = new();
            await DrainAsync(client, remaining);
            HashSet<int> dead = [.. CountingApplication.Read<int, string>(target.Kafka, DeadLetters).Select(static letter => letter.Key)];
            int[] all = [.. jobs.Select(static job => job.Key)];
            RecordAudit.None(Topic, "redelivered", all.Where(job => remaining.IsAccepted(job) && _ledger.ConfirmedAt(job) < now));
            RecordAudit.None(
                Topic, "unfinished", all.Where(job => !_ledger.IsAccepted(job) && !remaining.IsAccepted(job) && !dead.Contains(job)));
        };
    }

    private Task DrainAsync(WalrusClient client, QueueLedger ledger) => Wait.UntilAsync(async () =>
    {
        await ConsumeAsync(client, ledger);
        return (await client.GroupAsync(Topic, Group)).Partitions.All(static partition => partition.Lag == 0);
    });

    /// <summary>Rejects one job in a hundred, and always releases another, as the Java consumers do.</summary>
    private async Task ConsumeAsync(WalrusClient client, QueueLedger ledger)
    {
        long requestedAt = QueueLedger.Now;
        try
        {
            await Task.WhenAll((await client.ReceiveBatchAsync(Topic, Group, JobsPerSecond, wait: Second)).Select(SettleAsync));
        }
        catch (WalrusException error)
        {
            log.Note($"A request of the native consumer failed: {error.Message}");
        }

        async Task SettleAsync(Delivery delivery)
        {
            int job = int.Parse(delivery.Data.Text!, CultureInfo.InvariantCulture);
            if (job % 100 < 2)
            {
                await (job % 100 == 0 ? delivery.RejectAsync() : delivery.ReleaseAsync());
                return;
            }

            ledger.Accept(job, requestedAt);
            if (await delivery.AckAsync())
            {
                ledger.Confirm(job, QueueLedger.Now);
            }
        }
    }

    private async Task RunShareConsumersAsync(CancellationToken stop)
    {
        if (ShareProgram.Missing is { } reason)
        {
            log.Note($"No share consumers run: {reason}");
            return;
        }

        await File.WriteAllTextAsync(Path.Combine(site.Folder, "java.properties"), site.JavaProperties, CancellationToken.None);
        while (!stop.IsCancellationRequested)
        {
            await using ChildProcess consumers = ShareProgram.Start(site.Folder, site.Servers, "work", "2", "java.properties");
            await Pace.DelayAsync(TimeSpan.FromMinutes(3), stop);
            int confirmed = await ShareProgram.KillAsync(consumers, _ledger, bufferedMax: SoakCluster.OutageMax + (5 * Second));
            log.Note($"The share consumers were killed after {confirmed} confirmed accepts");
            (confirmed > 0 || stop.IsCancellationRequested).ShouldBeTrue($"The share consumers stalled.\n{consumers.Errors.Text}");
        }
    }
}
