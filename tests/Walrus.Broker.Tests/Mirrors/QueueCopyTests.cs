using Confluent.Kafka;
using Walrus.Broker.Tests.Queues;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;
using static Walrus.Broker.Tests.Mirrors.MirrorSites;

namespace Walrus.Broker.Tests.Mirrors;

/// <summary>A running mirror copies a queue's lowest unfinished offset, and a promotion its exact state.</summary>
public sealed class QueueCopyTests
{
    [Fact]
    public async Task ForcedPromotion_AfterARewindOfTheSource_SkipsNoJob()
    {
        await using MirrorSites sites = await StartAsync();
        await using WalrusClient target = Jobs.Connect(sites.Target.Address);
        await FinishSecondJobAsync(sites);
        await AdministerAsync(sites.Source, $"groups seek jobs {Jobs.Group} end");
        await MirrorUntilAsync(sites, target, static partitions => partitions is [{ Position: 3 }, ..]);

        await AdministerAsync(sites.Source, $"groups seek jobs {Jobs.Group} 1 --partition 0");
        await MirrorUntilAsync(sites, target, static partitions => partitions is [{ Position: 1 }, ..]);
        await sites.RunAsync(0, "promote", Jobs.Topic, "--force");

        (await ReceiveOffsetsAsync(target)).ShouldBe([1, 2]);
    }

    [Fact]
    public async Task ForcedPromotion_WithAFinishedJobAboveTheOffset_RepeatsIt()
    {
        await using MirrorSites sites = await StartAsync();
        await using WalrusClient target = Jobs.Connect(sites.Target.Address);
        await FinishSecondJobAsync(sites);
        await FinishJobInPartitionOneAsync(sites);

        // The target stores the partitions of a request in order.
        await MirrorUntilAsync(sites, target, static partitions => partitions is [_, { Position: 1 }]);
        await sites.RunAsync(0, "promote", Jobs.Topic, "--force");

        (await ReceiveOffsetsAsync(target)).ShouldBe([0, 1, 2]);
    }

    [Theory]
    [InlineData("*")]
    [InlineData(Jobs.Topic)]
    public async Task ForcedPromotion_WithoutTheLetterOfAFailedJob_RepeatsTheJob(string mirrored)
    {
        await using MirrorSites sites = await StartAsync();
        await using WalrusClient target = Jobs.Connect(sites.Target.Address);
        await AdministerAsync(sites.Source, $"groups create-queue jobs {Jobs.Group}\nput jobs a");
        await sites.CatchUpAsync(mirrored);
        await RejectJobAsync(sites);

        await MirrorTwiceAsync(sites, Jobs.Topic);
        await sites.RunAsync(0, "promote", "*", "--force");

        (await ReceiveOffsetsAsync(target)).ShouldBe([0]);
    }

    [Fact]
    public async Task ForcedPromotion_WithoutTheCopyOfARetriedJob_KeepsItsLetterOpen()
    {
        await using MirrorSites sites = await StartAsync();
        await using WalrusClient target = Jobs.Connect(sites.Target.Address);
        await AdministerAsync(sites.Source, $"groups create-queue jobs {Jobs.Group}\nput jobs a");
        await RejectJobAsync(sites);
        await using (ChildProcess mirror = sites.Start("run", "*"))
        {
            await UntilCopiedAsync(target, static partitions => partitions is [{ Position: 1 }]);
            await Wait.UntilAsync(async () => (await target.GetGroupConfigsAsync(Jobs.Group)).Count > 0);
        }

        await AdministerAsync(sites.Source, $"groups retry jobs {Jobs.Group}");

        await MirrorTwiceAsync(sites, $"{Jobs.Group}.dead");
        await sites.RunAsync(0, "promote", "*", "--force");

        (await target.ListDeadLettersAsync(new(Jobs.Topic, Jobs.Group))).Total.ShouldBe(1);
    }

    [Fact]
    public async Task Promote_OfATopicThatHasGainedPartitions_KeepsEachKeysOrder()
    {
        await using MirrorSites sites = await StartAsync();
        await using WalrusClient target = Jobs.Connect(sites.Target.Address);
        await AdministerAsync(sites.Source, $"groups create-queue jobs {Jobs.Group}\ngroups config {Jobs.Group} walrus.share.order=key");
        await ProduceAsync("open");
        await AdministerAsync(sites.Source, "topics add-partitions jobs --total 5");
        await ProduceAsync("close");

        await sites.RunAsync(0, "promote", "*");

        IReadOnlyList<Delivery> first = await target.ReceiveBatchAsync(Jobs.Topic, Jobs.Group, 40, wait: TimeSpan.FromSeconds(10));
        first.Select(static job => job.Data.Text).Distinct().ShouldBe(["open"]);

        async Task ProduceAsync(string value)
        {
            await using WalrusConnection source = new(sites.Source.Address);
            IEnumerable<ProducerRecord<string>> jobs = Enumerable.Range(0, 20).Select(key => new ProducerRecord<string>($"{key}", value));
            await source.Producer.ProduceBatchAsync(Jobs.Topic, jobs);
        }
    }

    [Fact]
    public async Task Promote_BesideARunningMirror_WritesTheExactState()
    {
        await using MirrorSites sites = await StartAsync();
        await using WalrusClient target = Jobs.Connect(sites.Target.Address);
        await FinishSecondJobAsync(sites);
        await using ChildProcess mirror = sites.Start("run", Jobs.Topic);
        await UntilCopiedAsync(target, static _ => true);

        await sites.RunAsync(0, "promote", Jobs.Topic);

        (await ReceiveOffsetsAsync(target)).ShouldBe([0, 2]);
    }

    [Fact]
    public async Task Promote_OfARecreatedQueueThatHasNotReadAPartition_RewindsThatPartition()
    {
        await using MirrorSites sites = await StartAsync();
        await using WalrusClient target = Jobs.Connect(sites.Target.Address);
        await AdministerAsync(sites.Source, "topics create jobs -p 2");
        await FinishJobInPartitionOneAsync(sites);
        await MirrorUntilAsync(sites, target, static partitions => partitions is [_, { Position: 1 }]);
        await AdministerAsync(sites.Source, $"groups delete jobs {Jobs.Group}\ngroups seek jobs {Jobs.Group} start --partition 0");

        await sites.RunAsync(0, "promote", Jobs.Topic);

        (await ReceiveOffsetsAsync(target)).ShouldBe([0]);
    }

    [Theory]
    [InlineData(nameof(ReaderKind.NativeGroup))]
    [InlineData(nameof(ReaderKind.ConsumerGroup))]
    public async Task RunningMirror_AfterThePromotionsWrite_IsRejected(string kind)
    {
        await using MirrorSites sites = await StartAsync();
        await using WalrusClient target = Jobs.Connect(sites.Target.Address);
        await FinishSecondJobAsync(sites);
        await sites.CatchUpAsync(Jobs.Topic);
        long id = (await target.DescribeAsync(Jobs.Topic)).Id;
        MirrorOffsetsRequest late =
            new(Jobs.Topic, id, "late", new Dictionary<int, long> { [0] = 3 }) { Kind = Enum.Parse<ReaderKind>(kind) };
        await target.AdminAsync(late with { Offsets = new Dictionary<int, long> { [0] = 1 }, IsFinal = true }, CancellationToken.None);

        var rejected = await Should.ThrowAsync<ServerErrorException>(() => target.AdminAsync(late, CancellationToken.None));

        rejected.Message.ShouldMention("mirror promote");
        (await target.DescribeGroupAsync("late", Jobs.Topic)).ShouldHaveSingleItem().Offsets[0].Offset.ShouldBe(1);
    }

    private static async Task RejectJobAsync(MirrorSites sites)
    {
        await using WalrusClient source = Jobs.Connect(sites.Source.Address);
        await (await source.ReceiveBatchAsync(Jobs.Topic, Jobs.Group, 1))[0].RejectAsync();
        await Wait.UntilAsync(async () => (await source.GroupAsync(Jobs.Topic, Jobs.Group)).Partitions is [{ Position: 1 }]);
    }

    /// <summary>Runs a mirror through a whole round. The offsets of Kafka groups show the rounds, because no barrier delays them.</summary>
    private static async Task MirrorTwiceAsync(MirrorSites sites, string topic)
    {
        await using ChildProcess mirror = sites.Start("run", topic);
        using IConsumer<string?, string?> source = Consumer(sites.Source);
        using IConsumer<string?, string?> copy = Consumer(sites.Target);
        foreach (long offset in (long[])[0, 1])
        {
            source.Commit([new TopicPartitionOffset(topic, 0, offset)]);
            await Wait.UntilAsync(() => Task.FromResult(copy.Committed([new(topic, 0)], Wait.Timeout)[0].Offset.Value == offset));
        }
    }

    private static async Task FinishJobInPartitionOneAsync(MirrorSites sites)
    {
        await WalrusCli.RunAsync("d\n"u8.ToArray(), ["produce", Jobs.Topic, "--partition", "1", "--addr", sites.Source.Address]);
        await AdministerAsync(sites.Source, $"groups seek jobs {Jobs.Group} end --partition 1");
    }

    private static async Task FinishSecondJobAsync(MirrorSites sites)
    {
        await AdministerAsync(sites.Source, "topics create jobs\nput jobs a\nput jobs b\nput jobs c\ntopics add-partitions jobs --total 2");
        await using WalrusClient source = Jobs.Connect(sites.Source.Address);
        Delivery[] jobs = [.. await source.ReceiveBatchAsync(Jobs.Topic, Jobs.Group, 2, TimeSpan.FromHours(1))];
        await jobs[1].AckAsync();
        await source.ReleaseUnusedAsync(Jobs.Topic, Jobs.Group, [jobs[0].Entry.Receipt], CancellationToken.None);
    }

    private static async Task MirrorUntilAsync(
        MirrorSites sites, WalrusClient target, Func<IReadOnlyList<GroupPartitionDocument>, bool> isCopied)
    {
        await using ChildProcess mirror = sites.Start("run", Jobs.Topic);
        await UntilCopiedAsync(target, isCopied);
    }

    private static async Task UntilCopiedAsync(WalrusClient target, Func<IReadOnlyList<GroupPartitionDocument>, bool> isCopied)
    {
        await Wait.UntilAsync(async () => (await target.ListGroupsAsync()).Count > 0);
        await Wait.UntilAsync(async () => isCopied((await target.GroupAsync(Jobs.Topic, Jobs.Group)).Partitions));
    }

    private static async Task<long[]> ReceiveOffsetsAsync(WalrusClient client) =>
        await client.ReceiveAsync(Jobs.Topic, Jobs.Group).Select(static job => job.Offset).ToArrayAsync();
}
