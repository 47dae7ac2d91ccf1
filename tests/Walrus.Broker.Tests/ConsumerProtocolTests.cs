using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Broker.Tests.Transactions;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;

namespace Walrus.Broker.Tests;

/// <summary>Confluent.Kafka with <c>group.protocol=consumer</c> (KIP-848).</summary>
public sealed class ConsumerProtocolTests
{
    private const string Group = "billing";
    private const string Topic = "orders";

    [Theory]
    [InlineData(PartitionAssignmentStrategy.Range)]
    [InlineData(PartitionAssignmentStrategy.CooperativeSticky)]
    public async Task ClassicGroup_WhileItRuns_MigratesInBothDirections(PartitionAssignmentStrategy strategy)
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
        await client.CreateTopicAsync(Topic, partitions: 4);
        using Member classic = new(broker.Address, new() { PartitionAssignmentStrategy = strategy, HeartbeatIntervalMs = 100 });
        await SettleAsync(4, classic);

        using Member modern = new(broker.Address, new() { GroupProtocol = GroupProtocol.Consumer });
        await SettleAsync(2, classic, modern);
        (await client.DescribeGroupAsync(Group))[0].Assignor.ShouldBe("uniform");
        modern.Consumer.Close();
        await SettleAsync(4, classic);

        (await client.DescribeGroupAsync(Group))[0].Assignor.ShouldBe(
            strategy == PartitionAssignmentStrategy.Range ? "range" : "cooperative-sticky");
        classic.Lost.ShouldBe(0);
    }

    [Fact]
    public async Task Members_ThroughAJoinAndACoordinatorFailover_KeepThePartitionsThatStay()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.AddressOf(1) });
        await client.CreateTopicAsync(Topic, partitions: 6);
        using Member first = new(cluster.BootstrapServers, new() { GroupProtocol = GroupProtocol.Consumer });
        await SettleAsync(6, first);
        using Member second = new(cluster.BootstrapServers, new() { GroupProtocol = GroupProtocol.Consumer });
        await SettleAsync(3, first, second);
        using IAdminClient admin = new DependentAdminClientBuilder(first.Consumer.Handle).Build();
        ConsumerGroupDescription group = (await admin.DescribeConsumerGroupsAsync([Group])).ConsumerGroupDescriptions[0];
        group.GroupType.ShouldBe(ConsumerGroupType.Consumer);

        cluster.Kill(group.Coordinator.Id);
        using Member third = new(cluster.BootstrapServers, new() { GroupProtocol = GroupProtocol.Consumer });
        await SettleAsync(2, first, second, third);

        (first.Revoked, second.Revoked, first.Lost + second.Lost).ShouldBe((4, 1, 0));
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task Member_StuckBeforeItsFirstCommit_LagsFromTheLogStartInEveryTool(GroupProtocol protocol)
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { HttpPort = 0 });
        await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
        await client.CreateTopicAsync(Topic);
        await client.PutBatchAsync(Topic, ["one"u8.ToArray(), "two"u8.ToArray(), "three"u8.ToArray()]);
        using Member member = new(broker.Address, new() { GroupProtocol = protocol });
        using IAdminClient admin = new DependentAdminClientBuilder(member.Consumer.Handle).Build();

        await admin.DeleteRecordsAsync([new(member.Consumer.Consume(Wait.Timeout).TopicPartition, 1)]);

        string[] describe = ["groups", "describe", Group, "--addr", broker.Address];
        (await WalrusCli.RunAsync(describe)).ShouldContain("lag 2\n");
        (await WalrusCli.NotesAsync(describe)).ShouldContain("from the log start");
        using HttpClient http = new() { BaseAddress = broker.HttpAddress };
        await UntilAsync("api/v1/groups", "\"members\":1,\"lag\":2");
        await UntilAsync("metrics", "walrus_group_lag{group=\"billing\",topic=\"orders\"} 2\n");

        Task UntilAsync(string path, string text) =>
            Wait.UntilAsync(async () => (await http.GetStringAsync(path)).Contains(text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Group_WithOffsetsFromATransaction_AppearsInToolsAndBackups()
    {
        using TempDirectory folder = new();
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { HttpPort = 0 });
        await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
        using Member member = new(broker.Address, new() { GroupProtocol = GroupProtocol.Consumer }, "^ord.*");
        await client.CreateTopicAsync(Topic);
        await client.PutBatchAsync(Topic, ["one"u8.ToArray(), "two"u8.ToArray(), "three"u8.ToArray()]);
        ConsumeResult<Ignore, string> record = member.Consumer.Consume(Wait.Timeout);
        using IProducer<string, string> producer = await Payments.Start(broker.Address).BeginAsync();
        producer.SendOffsetsToTransaction(
            [new(record.TopicPartition, record.Offset + 1)], member.Consumer.ConsumerGroupMetadata, Wait.Timeout);
        producer.CommitTransaction(Wait.Timeout);

        GroupOffsetDocument row = (await client.DescribeGroupAsync(Group))[0].Offsets.Single();
        (row.Offset, row.Lag, row.MemberId).ShouldBe((1, 2, member.Consumer.MemberId));
        using HttpClient http = new() { BaseAddress = broker.HttpAddress };
        await Wait.UntilAsync(
            async () => (await http.GetStringAsync("api/v1/groups")).Contains("\"members\":1,\"lag\":2", StringComparison.Ordinal));
        ResetOffsetsRequest reset = new(Group, GroupKind.Kafka, Topic, new LogPosition(LogPositionKind.Start));
        (await Should.ThrowAsync<ServerErrorException>(() => client.ResetOffsetsAsync(reset))).Code.ShouldBe(ServerErrorCode.GroupNotEmpty);

        await WalrusCli.RunAsync("backup", folder.Path, "--addr", broker.Address);
        await using WalrusBroker target = await WalrusBroker.StartAsync();
        await WalrusCli.RunAsync("restore", folder.Path, "--addr", target.Address);
        using Member restored = new(target.Address, new() { GroupProtocol = GroupProtocol.Consumer });
        restored.Consumer.Consume(Wait.Timeout).Message.Value.ShouldBe("two");
    }

    [Fact]
    public async Task GroupConfig_SetThroughAnyNode_IsDescribedByEveryNode()
    {
        const string Name = "consumer.session.timeout.ms";
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.BootstrapServers }).Build();
        ConfigResource[] groups =
            [.. Enumerable.Range(0, 6).Select(number => new ConfigResource { Type = ResourceType.Group, Name = $"g{number}" })];

        await admin.IncrementalAlterConfigsAsync(groups.ToDictionary(static group => group, static _ => Set("9000")));

        (await admin.DescribeConfigsAsync(groups)).ShouldAllBe(result => result.Entries[Name].Value == "9000");
        (await Should.ThrowAsync<IncrementalAlterConfigsException>(
            () => admin.IncrementalAlterConfigsAsync(new() { [groups[0]] = Set("x") })))
            .Results[0].Error.Code.ShouldBe(ErrorCode.InvalidConfig);

        static List<ConfigEntry> Set(string value) => [new() { Name = Name, Value = value, IncrementalOperation = AlterConfigOpType.Set }];
    }

    /// <summary>Polls the members until each has <paramref name="count"/> partitions. No partition may have two owners meanwhile.</summary>
    private static Task SettleAsync(int count, params Member[] members) => Wait.UntilAsync(() =>
    {
        Array.ForEach(members, static member => member.Consumer.Consume(10));
        members.SelectMany(static member => member.Consumer.Assignment).ShouldBeUnique();
        return members.All(member => member.Consumer.Assignment.Count == count);
    });

    private sealed class Member : IDisposable
    {
        public Member(string servers, ConsumerConfig config, string topic = Topic)
        {
            (config.BootstrapServers, config.GroupId, config.AutoOffsetReset) = (servers, Group, AutoOffsetReset.Earliest);
            config.EnableAutoCommit = false;
            Consumer = new ConsumerBuilder<Ignore, string>(config)
                .SetLogHandler(static (_, _) => { })
                .SetPartitionsRevokedHandler((_, partitions) => { Revoked += partitions.Count; })
                .SetPartitionsLostHandler((_, partitions) => { Lost += partitions.Count; })
                .Build();
            Consumer.Subscribe(topic);
        }

        public IConsumer<Ignore, string> Consumer { get; }

        public int Revoked { get; private set; }

        public int Lost { get; private set; }

        public void Dispose() => Consumer.Dispose();
    }
}
