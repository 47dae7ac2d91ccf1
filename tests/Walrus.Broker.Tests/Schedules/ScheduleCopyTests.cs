using Walrus.Broker.Tests.Mirrors;
using Walrus.Broker.Tests.Tools;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using static Walrus.Broker.Tests.Schedules.Reminders;

namespace Walrus.Broker.Tests.Schedules;

public sealed class ScheduleCopyTests
{
    [Fact]
    public async Task Restore_OfASchedule_ContinuesItAndPausesACopyUnderAnotherName()
    {
        await using Workbench original = await Workbench.StartAsync(Options);
        await using Workbench restored = await Workbench.StartAsync();
        await DeliverOneOfTwoAsync(original.Kit, original.Client);
        await original.CliAsync("backup ~/backup");

        await restored.CliAsync($"restore {original.Folder.File("backup")}");
        (await original.CliAsync("restore ~/backup orders.later --as copy")).ShouldContain("paused");

        await restored.Kit.DeliverScheduledAsync(Orders);
        await restored.Kit.ExpectAsync("delivered", "pending");
        await original.Client.UntilPendingAsync(1, "copy");
        (await Should.ThrowAsync<TimeoutException>(original.Kit.DeliverScheduledAsync("copy", TimeSpan.Zero))).Message
            .ShouldContain("paused");
    }

    [Fact]
    public async Task Mirror_OfASchedule_DeliversOnlyAfterItsPromotionAndRepeatsNothing()
    {
        await using MirrorSites sites = await MirrorSites.StartAsync();
        await using WalrusClient source = Queues.Jobs.Connect(sites.Source.Address);
        await source.CreateScheduleAsync(Orders);
        await DeliverOneOfTwoAsync(sites.Source.TestKit, source);
        await source.SetAsync(Later, ScheduleNames.Paused, "true");
        await sites.Source.TestKit.ScheduleAsync("overdue", hours: -1);

        await sites.CatchUpAsync();
        await sites.RunAsync(0, "promote", Orders, "--force");
        (await MirrorSites.AdministerAsync(sites.Target, "topics describe orders.later")).ShouldContain("until it is promoted");
        await sites.Target.TestKit.ExpectAsync("delivered");
        await sites.RunAsync(0, "promote", Later);

        await sites.Target.TestKit.ExpectAsync("delivered", "overdue");
        await sites.Target.TestKit.DeliverScheduledAsync(Orders);
        await sites.Target.TestKit.ExpectAsync("delivered", "overdue", "pending");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ForcedPromotion_WithALaggingTarget_DeliversWhatTheTargetLacks(bool isOffsetReused)
    {
        await using MirrorSites sites = await MirrorSites.StartAsync();
        await using WalrusClient source = Queues.Jobs.Connect(sites.Source.Address);
        await source.CreateScheduleAsync(Orders);
        await DeliverOneOfTwoAsync(sites.Source.TestKit, source);
        await sites.CatchUpAsync();
        await sites.RunAsync(0, "promote", Orders, "--force");
        await sites.Source.TestKit.DeliverScheduledAsync(Orders);
        await sites.CatchUpAsync(Later);
        string[] produced = isOffsetReused ? ["produced"] : [];
        await Task.WhenAll(produced.Select(value => sites.Target.TestKit.SeedAsync(Orders, value)));

        await sites.RunAsync(0, "promote", Later, "--force");

        await sites.Target.TestKit.DeliverScheduledAsync(Orders);
        await sites.Target.TestKit.ExpectAsync(["delivered", .. produced, "pending"]);
    }

    private static async Task DeliverOneOfTwoAsync(WalrusTestKit kit, WalrusClient client)
    {
        await kit.ScheduleAsync("pending", hours: 1);
        await kit.ScheduleAsync("delivered", hours: 0);
        await kit.WaitForRecordsAsync(Later, static record => record.Headers.ContainsKey(ScheduleNames.CheckpointHeader));
        await client.UntilPendingAsync(1);
    }
}
