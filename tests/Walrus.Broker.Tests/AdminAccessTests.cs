using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Broker.Tests;

/// <summary>The native admin commands, sent by a user with grants on some topics and one group.</summary>
public sealed class AdminAccessTests(SecureBroker broker) : IClassFixture<SecureBroker>
{
    private static readonly LogPosition Start = new(LogPositionKind.Start);

    [Fact]
    public async Task Groups_WithOffsetsInOtherTopics_ShowOnlyWhatIsGranted()
    {
        await using WalrusClient shop = Connect();
        await shop.CreateTopicAsync("orders");
        await broker.AdministerAsync("topics", "create", "salaries");
        await shop.ResetOffsetsAsync(new ResetOffsetsRequest("billing", GroupKind.Kafka, "orders", Start));
        await broker.AdministerAsync("groups", "reset", "billing", "--topic", "salaries", "--to", "start", "--kind", "kafka");
        await broker.AdministerAsync("groups", "reset", "payroll", "--topic", "orders", "--to", "start", "--kind", "kafka");

        GroupSummaryDocument listed = (await shop.ListGroupsAsync()).ShouldHaveSingleItem();
        GroupDetailDocument described = (await shop.DescribeGroupAsync("billing")).ShouldHaveSingleItem();

        listed.Group.ShouldBe("billing");
        listed.Topics.ShouldBe(["orders"]);
        described.Offsets.ShouldHaveSingleItem().Topic.ShouldBe("orders");
    }

    [Fact]
    public async Task AdminCommands_WithoutAGrant_AreDenied()
    {
        await using WalrusClient shop = Connect();
        Func<Task>[] requests =
        [
            () => shop.CreateTopicAsync("salaries"),
            () => shop.CreatePartitionsAsync("orders", 2),
            () => shop.CompactTopicAsync("orders"),
            () => shop.ListOffsetsAsync("salaries", Start),
            () => shop.ListGroupsAsync("salaries"),
            () => shop.DescribeGroupAsync("payroll"),
            () => shop.ResetOffsetsAsync(new ResetOffsetsRequest("payroll", GroupKind.Kafka, "orders", Start)),
            () => shop.ResetOffsetsAsync(new ResetOffsetsRequest("billing", GroupKind.Kafka, "salaries", Start)),
            () => shop.DeleteKafkaGroupAsync("billing"),
            () => shop.DeleteOffsetsAsync("billing", "orders"),
        ];

        foreach (Func<Task> request in requests)
        {
            (await Should.ThrowAsync<ServerErrorException>(request)).Code.ShouldBe(ServerErrorCode.AccessDenied);
        }
    }

    private WalrusClient Connect() => new(new WalrusClientOptions
    {
        Address = $"walrus://shop:{Uri.EscapeDataString(SecureBroker.Password)}@{broker.Address}"
            + $"?ca={Uri.EscapeDataString(broker.Authority)}",
    });
}
