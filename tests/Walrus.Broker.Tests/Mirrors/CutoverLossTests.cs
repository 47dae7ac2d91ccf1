using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.Broker.Tests.Queues;
using Walrus.Client;
using Walrus.Testing;
using Walrus.Testing.Network;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;
using static Walrus.Broker.Tests.Mirrors.MirrorSites;

namespace Walrus.Broker.Tests.Mirrors;

public sealed class CutoverLossTests
{
    [Fact]
    public async Task Promote_WhenRetentionWouldOvertakeAGroup_NamesItAndPromotesNothing()
    {
        await using MirrorSites sites = await StartAsync();
        await AdministerAsync(sites.Source, "topics configure orders retention.bytes=100000");
        await WriteRepeatedAsync(sites.Source);
        using IConsumer<string?, string?> group = Consumer(sites.Source);
        group.Commit([new TopicPartitionOffset(Topic, 0, 1)]);

        string refusal = await sites.RunAsync(1, "promote", Topic);
        JsonNode status = JsonNode.Parse(await sites.RunAsync(4, "status", Topic, "--output", "json"))!;

        refusal.ShouldMention("group billing has not read offsets 1 to", "--accept-losses");
        ((bool)status["differences"]![0]!["is_loss"]!).ShouldBeTrue();
        Read(sites.Target).ShouldBe(Read(sites.Source));
        (await sites.RunAsync(0, "promote", Topic, "--force")).ShouldContain("group billing has not read offsets 1 to");
    }

    [Fact]
    public async Task Promote_AfterAQueuesFirstJobWasDeleted_RepeatsNoFinishedJob()
    {
        await using MirrorSites sites = await StartAsync();
        await AdministerAsync(sites.Source, "topics create jobs\nput jobs a\nput jobs b\nput jobs c\nput jobs d");
        await using WalrusClient source = Jobs.Connect(sites.Source.Address);
        await using WalrusClient target = Jobs.Connect(sites.Target.Address);
        Delivery[] jobs = [.. await source.ReceiveBatchAsync(Jobs.Topic, Jobs.Group, 3, TimeSpan.FromHours(1))];
        await jobs[1].AckAsync();
        await using (ChildProcess mirror = sites.Start("run", Jobs.Topic))
        {
            await Wait.UntilAsync(async () => (await target.ListGroupsAsync()).Count > 0);
        }

        await jobs[2].AckAsync();
        await jobs[0].ReleaseAsync();
        await AdministerAsync(sites.Source, "topics delete-records jobs --partition 0 --before 1");
        await sites.RunAsync(0, "promote", Jobs.Topic);

        (await target.ReceiveAsync(Jobs.Topic, Jobs.Group).ToListAsync()).Select(static job => job.Offset).ShouldBe([3]);
    }

    [Fact]
    public async Task Promote_WithAUserWhoSeesNoGroups_NamesTheGrantAndPromotesNothing()
    {
        using TempDirectory folder = new();
        WalrusUser user = new("mirror", "secret") { Grants = [WalrusGrant.Consume(Topic), new("describe-configs", "topic", Topic)] };
        await using MirrorSites sites = new(
            await WalrusBroker.StartAsync(new() { AdminPassword = "admin", Users = [user], Topics = [new(Topic)] }),
            await WalrusBroker.StartAsync());
        await File.WriteAllTextAsync(
            folder.File("source"),
            "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\nsasl.username=mirror\nsasl.password=secret");

        string refusal = await sites.RunAsync(1, "promote", Topic, "--source-config", folder.File("source"));

        refusal.ShouldMention("`describe` on all groups", "shared cursors", "--accept-losses");
    }

    [Fact]
    public async Task Restore_OfATopicThatNoLongerFitsItsRetention_KeepsTheRecordsAndSaysSo()
    {
        using TempDirectory backup = new();
        await using MirrorSites sites = await StartAsync();
        await AdministerAsync(sites.Source, "topics configure orders retention.bytes=100000");
        await WriteRepeatedAsync(sites.Source);
        await WalrusCli.RunAsync("backup", backup.Path, "--addr", sites.Source.Address);

        string notes = await WalrusCli.NotesAsync("restore", backup.Path, "--addr", sites.Target.Address);

        notes.ShouldMention("would delete restored records", "topics configure orders retention.bytes=100000");
        Read(sites.Target).ShouldBe(Read(sites.Source));
    }

    [Fact]
    public async Task Restore_OfOneTopicIntoAClusterWithOtherDefaults_KeepsItsRetentionAndPartitioner()
    {
        using TempDirectory backup = new();
        await using MirrorSites sites = await StartAsync();
        await AdministerAsync(sites.Source, "topics delete orders");
        await OlderTopic.CreateAsync(sites.Source.Address, Topic);
        await AdministerAsync(sites.Source, """
            cluster defaults partitioner=murmur2
            topics configure orders segment.ms=86400000 flush.ms=5
            put orders a
            consume orders --group workers --ack
            groups config workers share.delivery.count.limit=9
            """);
        await AdministerAsync(sites.Target, "cluster defaults retention_age=1h");
        await WalrusCli.RunAsync("backup", backup.Path, "--addr", sites.Source.Address);

        string notes = await WalrusCli.NotesAsync("restore", backup.Path, Topic, "--addr", sites.Target.Address);

        await using WalrusClient client = Jobs.Connect(sites.Target.Address);
        (await client.DescribeAsync(Topic)).Settings.ShouldSatisfyAllConditions(
            settings => settings.RetentionAge.ShouldBe(0), settings => settings.Partitioner.ShouldBe("murmur2"));
        notes.ShouldContain("groups config workers share.delivery.count.limit=9");
    }

    [Fact]
    public async Task Promote_WithAShareConsumerAndALockedRecord_NamesBoth()
    {
        await using MirrorSites sites = await StartAsync();
        await AdministerAsync(sites.Source, "topics create jobs\nput jobs a");
        await using WalrusClient client = Jobs.Connect(sites.Source.Address);
        (await client.ReceiveBatchAsync(Jobs.Topic, "native", 1, TimeSpan.FromHours(1))).ShouldHaveSingleItem();
        await client.SetAsync("share.session.timeout.ms=600000");
        using ShareLine member = await ShareLine.OpenAsync(sites.Source.Address, member: Guid.NewGuid());
        await member.HeartbeatAsync(0);
        await member.FetchAsync();

        string output = await sites.RunAsync(1, "promote", Jobs.Topic, "--wait", "1s");

        output.ShouldMention("native group native still reads jobs", "share group workers still reads jobs");
    }

    [Fact]
    public async Task Promote_OfAQueueWithoutItsDeadLetterTopic_NeedsTheLossAccepted()
    {
        await using MirrorSites sites = await StartAsync();
        await AdministerAsync(sites.Source, $"""
            topics create dead {Jobs.Accepts}=true
            put orders a
            consume orders --group workers --ack
            groups config workers {Jobs.DeadLetters}
            """);

        (await sites.RunAsync(4, "status", "*")).ShouldNotContain("dead-letter");
        (await sites.RunAsync(1, "promote", Topic)).ShouldContain("dead-letter topic dead does not exist");
        (await sites.RunAsync(0, "promote", Topic, "--accept-losses")).ShouldMention("promoted orders", "dead-letter topic dead");
    }

    [Fact]
    public async Task Run_WhenConfigsAreRemovedOnTheSource_RemovesThemFromTheCopy()
    {
        await using MirrorSites sites = await StartAsync();
        await AdministerAsync(sites.Source, "topics configure orders segment.ms=86400000\ngroups config workers walrus.share.backoff.ms=5");
        await using WalrusClient target = Jobs.Connect(sites.Target.Address);
        await using ChildProcess run = sites.Start("run", Topic);
        await Wait.UntilAsync(async () => (await target.GetGroupConfigsAsync(Jobs.Group)).Count == 1);
        (await target.DescribeAsync(Topic)).Configs!.Keys.ShouldContain("segment.ms");

        await AdministerAsync(sites.Source, "topics configure orders segment.ms=default\ngroups config workers walrus.share.backoff.ms=");

        await Wait.UntilAsync(async () => (await target.GetGroupConfigsAsync(Jobs.Group)).Count == 0);
        await Wait.UntilAsync(async () => (await target.DescribeAsync(Topic)).Configs?.ContainsKey("segment.ms") != true);
    }

    [Fact]
    public async Task Run_WhenTheSourceIsResetToASnapshotAndGrows_StopsThePartition()
    {
        using TempDirectory folder = new();
        WalrusBrokerOptions options = new() { DataDirectory = folder.File("data"), Port = FreePorts.Next(), CreateLogsTopic = false };
        await WriteAsync(options, "topics create orders\nput orders kept");
        CopyDirectory(folder.File("data"), folder.File("snapshot"));
        await WriteAsync(options with { DataDirectory = folder.File("snapshot"), Port = 0 }, "put orders new\nput orders newer");
        await using MirrorSites sites = new(await WalrusBroker.StartAsync(options), await WalrusBroker.StartAsync());
        await AdministerAsync(sites.Source, "put orders lost");
        await using ChildProcess run = sites.Start("run", Topic);
        await run.Errors.FindAsync(static line => line == "caught up");

        await sites.Source.DisposeAsync();
        await using WalrusBroker reset = await WalrusBroker.StartAsync(options with { DataDirectory = folder.File("snapshot") });

        await run.Errors.FindAsync(static line => line.Contains("the source was truncated", StringComparison.Ordinal));
        Read(sites.Target)[^1].ShouldBe("end 2");

        static async Task WriteAsync(WalrusBrokerOptions options, string script)
        {
            await using WalrusBroker broker = await WalrusBroker.StartAsync(options);
            await AdministerAsync(broker, script);
        }
    }

    [Fact]
    public async Task Promote_WithAJavaLoginThatMayOnlyRead_NamesTheNativeGroupThatItCannotCopy()
    {
        using TempDirectory folder = new();
        await using SecureBroker source = new();
        await source.InitializeAsync();
        await using WalrusBroker target = await WalrusBroker.StartAsync();
        string[] commands =
            ["topics create orders", "put orders a", "consume orders --group billing --ack", "grants add shop describe-configs orders"];
        foreach (string command in commands)
        {
            await source.AdministerAsync(command.Split(' '));
        }

        await File.WriteAllTextAsync(folder.File("client.properties"), $"""
            security.protocol=SASL_SSL
            sasl.mechanism=SCRAM-SHA-512
            sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \
              username="shop" password="{SecureBroker.Password}";
            ssl.truststore.type=PEM
            ssl.truststore.location={source.Authority.Replace('\\', '/')}
            """);

        string output = await WalrusCli.FailAsync(
            "mirror", "promote", source.Address, Topic, "--source-config", folder.File("client.properties"), "--addr", target.Address);

        output.ShouldContain("native group billing would start again in orders");
        output.ShouldNotContain("cannot be read");
        Read(target).Count.ShouldBe(2);
    }

    private static void CopyDirectory(string from, string to)
    {
        foreach (string file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            string copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    /// <summary>Writes one batch that repeats a random value. A copy has several batches, and each stores that value again.</summary>
    private static async Task WriteRepeatedAsync(WalrusBroker broker)
    {
        ProducerConfig config = new() { BootstrapServers = broker.Address, CompressionType = CompressionType.Zstd, LingerMs = 60_000 };
        (config.BatchSize, config.MessageMaxBytes, config.CompressionLevel) = (8_000_000, 8_000_000, 9);
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).Build();
        string value = new Random(1).GetHexString(60_000);
        using IAdminClient admin = new DependentAdminClientBuilder(producer.Handle).Build();
        admin.GetMetadata(Topic, Wait.Timeout);
        Task[] writes =
            [.. Enumerable.Range(0, 60).Select(_ => producer.ProduceAsync(new TopicPartition(Topic, 0), new() { Value = value }))];
        producer.Flush(Wait.Timeout);
        await Task.WhenAll(writes);
    }
}
