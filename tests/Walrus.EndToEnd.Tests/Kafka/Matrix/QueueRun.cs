using Confluent.Kafka;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>A queue with a dead-letter topic, and one share consumer. Programs/drivers/README.md defines the kinds of job.</summary>
internal sealed class QueueRun(IMatrixCluster cluster, ProcessDriver driver)
{
    private const string Topic = "jobs";
    private const string DeadLetterTopic = "dlq.jobs";
    private const string Group = "workers";
    private const int Partitions = 3;
    private const int DeliveryLimit = 3;
    private const int JobsPerRound = 240;

    private static readonly string[] Kinds = ["accept", "retry", "reject", "fail"];

    private readonly List<string> _sent = [];

    /// <summary>How often a job is delivered while no acknowledgement fails.</summary>
    public static int DeliveriesOf(string job) => KindOf(job) switch
    {
        "retry" => 2,
        "fail" => DeliveryLimit,
        _ => 1,
    };

    public async Task StartAsync()
    {
        await cluster.CreateRollingTopicAsync(Topic, Partitions);
        await cluster.CreateTopicAsync(DeadLetterTopic, partitions: 1, replicas: 3, ("errors.deadletterqueue.group.enable", "true"));
        await cluster.ConfigureGroupAsync(
            Group,
            ("share.auto.offset.reset", "earliest"),
            ("share.delivery.count.limit", $"{DeliveryLimit}"),
            ("errors.deadletterqueue.topic.name", DeadLetterTopic),
            ("errors.deadletterqueue.copy.record.enable", "true"));
        driver.Work(Group, cluster.Servers, Topic);
    }

    /// <summary>Sends more jobs, and returns them when each job so far is accepted or is a dead letter, as its kind requires.</summary>
    public async Task<IReadOnlyList<string>> FinishJobsAsync()
    {
        string[] jobs = [.. Enumerable.Range(_sent.Count, JobsPerRound).Select(static job => $"{Kinds[job % Kinds.Length]}-{job}")];
        ProducerConfig config = new() { BootstrapServers = cluster.Servers, EnableIdempotence = true };
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).SetLogHandler(static (_, _) => { }).Build();
        await Task.WhenAll(
            jobs.Select((job, index) => producer.ProduceAsync(new TopicPartition(Topic, index % Partitions), new() { Value = job })));
        _sent.AddRange(jobs);

        await Task.Factory.StartNew(ReadDeadLetters, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await Wait.UntilAsync(() => Task.FromResult(jobs.All(IsReported)), Wait.LongTimeout);
        return jobs;
    }

    /// <summary>Kills the leader of the first partition, and returns when other nodes lead all partitions.</summary>
    public async Task KillLeaderAsync()
    {
        Metadata metadata =
            await cluster.UntilMetadataAsync(static each => LeadersIn(each).All(static leader => leader > 0), "jobs has leaders");
        int node = LeadersIn(metadata).First();
        await cluster.KillAsync(node);
        await cluster.UntilMetadataAsync(
            each => LeadersIn(each).All(leader => leader > 0 && leader != node), $"other nodes lead the partitions of node {node}");
    }

    private static string KindOf(string job) => job.Split('-')[0];

    private static bool EndsAsDeadLetter(string job) => KindOf(job) is "reject" or "fail";

    private static IEnumerable<int> LeadersIn(Metadata metadata) =>
        metadata.Topics.Single(static topic => topic.Topic == Topic).Partitions.Select(static partition => partition.Leader);

    /// <summary>True after the job's last delivery. An acknowledgement that failed may still have taken effect.</summary>
    private bool IsReported(string job) => driver.Jobs.Any(delivery => delivery.Job == job && delivery.Count >= DeliveriesOf(job));

    private void ReadDeadLetters()
    {
        ConsumerConfig config = new() { BootstrapServers = cluster.Servers, GroupId = "audit", EnableAutoCommit = false };
        using IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(config).SetLogHandler(static (_, _) => { }).Build();
        consumer.Assign(new TopicPartitionOffset(DeadLetterTopic, 0, 0));
        for (HashSet<string> missing = [.. _sent.Where(EndsAsDeadLetter)]; missing.Count > 0;)
        {
            string job = consumer.Consume(Wait.LongTimeout)
                .ShouldNotBeNull($"{missing.Count} dead letters are missing, such as {missing.First()}.\n{driver.Log}").Message.Value;
            EndsAsDeadLetter(job).ShouldBeTrue($"{job} is a dead letter.\n{driver.Log}");
            missing.Remove(job);
        }
    }
}
