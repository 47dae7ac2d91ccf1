using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Broker.Tests;

/// <summary>The native admin commands, sent by a user with grants on some topics and one group.</summary>
public sealed class AdminAccessTests(SecureBroker broker) : IClassFixture<SecureBroker>, IAsyncLifetime
{
    private static readonly LogPosition Start = new(LogPositionKind.Start);

    private readonly WalrusClient _shop = new(new WalrusClientOptions
    {
        Address = $"walrus://shop:{Uri.EscapeDataString(SecureBroker.Password)}@{broker.Address}"
            + $"?ca={Uri.EscapeDataString(broker.Authority)}",
    });

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _shop.DisposeAsync();

    [Fact]
    public async Task Groups_WithOffsetsInOtherTopics_ShowOnlyWhatIsGranted()
    {
        await _shop.CreateTopicAsync("orders");
        await broker.AdministerAsync("topics", "create", "salaries");
        await _shop.ResetOffsetsAsync(new ResetOffsetsRequest("billing", GroupKind.Kafka, "orders", Start));
        await broker.AdministerAsync("groups", "reset", "billing", "--topic", "salaries", "--to", "start", "--kind", "kafka");
        await broker.AdministerAsync("groups", "reset", "payroll", "--topic", "orders", "--to", "start", "--kind", "kafka");

        GroupSummaryDocument listed = (await _shop.ListGroupsAsync()).ShouldHaveSingleItem();
        GroupDetailDocument described = (await _shop.DescribeGroupAsync("billing")).ShouldHaveSingleItem();

        listed.Group.ShouldBe("billing");
        listed.Topics.ShouldBe(["orders"]);
        described.Offsets.ShouldHaveSingleItem().Topic.ShouldBe("orders");
    }

    [Fact]
    public async Task AdminCommands_WithoutAGrant_AreDenied()
    {
        Func<Task>[] requests =
        [
            () => _shop.CreateTopicAsync("salaries"),
            () => _shop.CreatePartitionsAsync("orders", 2),
            () => _shop.ListOffsetsAsync("salaries", Start),
            () => _shop.ListGroupsAsync("salaries"),
            () => _shop.DescribeGroupAsync("payroll"),
            () => _shop.ResetOffsetsAsync(new ResetOffsetsRequest("payroll", GroupKind.Kafka, "orders", Start)),
            () => _shop.ResetOffsetsAsync(new ResetOffsetsRequest("billing", GroupKind.Kafka, "salaries", Start)),
            () => _shop.DeleteKafkaGroupAsync("billing"),
            () => _shop.DeleteOffsetsAsync("billing", "orders"),
        ];

        foreach (Func<Task> request in requests)
        {
            (await Should.ThrowAsync<ServerErrorException>(request)).Code.ShouldBe(ServerErrorCode.AccessDenied);
        }
    }
}
