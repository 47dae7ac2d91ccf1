using System.Net;
using Walrus.Broker.Tests.Queues;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Network;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;
using static Walrus.Broker.Tests.Mirrors.MirrorSites;

namespace Walrus.Broker.Tests.Mirrors;

/// <summary>After a reset to the same offset, a new mirror sends what one with an older view of the source would send.</summary>
public sealed class QueueCopyTests
{
    [Fact]
    public async Task Run_WithFewerFinishedJobsAtTheSameOffset_KeepsThoseOfTheTarget()
    {
        await using MirrorSites sites = await StartAsync();
        await using WalrusClient target = Jobs.Connect(sites.Target.Address);
        await CopyAndResetQueueAsync(sites, target);
        await FinishJobInPartitionOneAsync(sites);

        // The target stores the partitions of a request in order.
        await MirrorUntilAsync(sites, target, static partitions => partitions is [_, { Position: 1 }]);
        string status = await sites.RunAsync(0, "status", Jobs.Topic);
        await sites.RunAsync(0, "promote", Jobs.Topic, "--force");

        status.ShouldMention("has finished more records of jobs/0 on the target", "--force");
        (await ReceiveOffsetsAsync(target)).ShouldBe([0, 2]);
    }

    [Fact]
    public async Task Promote_WithFewerFinishedJobsAtTheSameOffset_ReplacesThoseOfTheTarget()
    {
        await using MirrorSites sites = await StartAsync();
        await using WalrusClient target = Jobs.Connect(sites.Target.Address);
        await CopyAndResetQueueAsync(sites, target);

        string output = await sites.RunAsync(0, "promote", Jobs.Topic);

        output.ShouldNotContain("finished more");
        (await ReceiveOffsetsAsync(target)).ShouldBe([0, 1, 2]);
    }

    [Fact]
    public async Task Run_DuringAResetToTheSameOffset_CopiesTheReset()
    {
        await using MirrorSites sites = await StartAsync();
        await using WalrusClient target = Jobs.Connect(sites.Target.Address);
        await FinishSecondJobAsync(sites);
        await using ChildProcess mirror = sites.Start("run", Jobs.Topic);
        await UntilCopiedAsync(target, static partitions => partitions is [{ DoneAbove: 1 }, ..]);

        await AdministerAsync(sites.Source, $"groups seek jobs {Jobs.Group} start");
        await UntilCopiedAsync(target, static partitions => partitions is [{ DoneAbove: 0 }, ..]);
        await sites.RunAsync(0, "promote", Jobs.Topic, "--force");

        (await ReceiveOffsetsAsync(target)).ShouldBe([0, 1, 2]);
    }

    [Fact]
    public async Task Promote_OfARecreatedQueueThatHasNotReadAPartition_NamesThePartition()
    {
        await using MirrorSites sites = await StartAsync();
        await using WalrusClient target = Jobs.Connect(sites.Target.Address);
        await AdministerAsync(sites.Source, "topics create jobs -p 2");
        await FinishJobInPartitionOneAsync(sites);
        await MirrorUntilAsync(sites, target, static partitions => partitions is [_, { Position: 1 }]);
        await AdministerAsync(sites.Source, $"groups delete jobs {Jobs.Group}\ngroups seek jobs {Jobs.Group} start --partition 0");

        string refusal = await sites.RunAsync(1, "promote", Jobs.Topic);

        refusal.ShouldContain("is ahead of the source in jobs/1, at offset 1 instead of 0");
    }

    [Fact]
    public async Task Promote_WhenTheTargetEndsUpWithMoreFinishedJobs_FailsAndNamesThePartition()
    {
        await using MirrorSites sites = await StartAsync();
        await FinishSecondJobAsync(sites);
        await using FaultyProxy proxy = new(IPEndPoint.Parse(sites.Target.Address)) { Rewrite = FinishThirdJobToo };

        (int code, _, string errors) =
            await WalrusCli.EndAsync(default, ["mirror", "promote", sites.Source.Address, Jobs.Topic, "--addr", $"{proxy.EndPoint}"]);

        code.ShouldBe(1, errors);
        errors.ShouldMention("finished more records of jobs/0 on the target", "`groups reset` to offset 0");

        static void FinishThirdJobToo(Span<byte> request)
        {
            int at = request.IndexOf("\"done\":[1,2]"u8);
            if (at >= 0)
            {
                "\"done\":[1,3]"u8.CopyTo(request[at..]);
            }
        }
    }

    /// <summary>Leaves three jobs in partition 0. The second is finished only on the target.</summary>
    private static async Task CopyAndResetQueueAsync(MirrorSites sites, WalrusClient target)
    {
        await FinishSecondJobAsync(sites);
        await MirrorUntilAsync(sites, target, static partitions => partitions is [{ DoneAbove: 1 }, ..]);
        await AdministerAsync(sites.Source, $"groups seek jobs {Jobs.Group} start");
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
        await jobs[0].ReleaseAsync();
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
