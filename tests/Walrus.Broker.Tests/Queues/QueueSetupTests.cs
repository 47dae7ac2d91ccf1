using Walrus.Client;
using Walrus.Protocol;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Queues;

/// <summary>One command, or one grant of the test kit, gives a worker all that it needs and no more.</summary>
public sealed class QueueSetupTests
{
    private const string Password = "a-long-password";

    [Fact]
    public async Task Worker_WithoutItsGrants_PrintsACommandThatSetsItsQueueUp()
    {
        await using WalrusBroker broker = await StartAsync(WalrusGrant.Consume(Topic));
        await using WalrusConnection shop = LogIn(broker, "shop");
        QueueSetupException denied = await Should.ThrowAsync<QueueSetupException>(() => RejectOneAsync(shop));

        string[] command = denied.Message.Split('`')[1].Split(' ');
        await WalrusCli.RunAsync([.. command[1..], "--addr", AddressOf(broker, "admin")]);

        await CheckAsync(broker, shop);
    }

    [Fact]
    public async Task Worker_WithTheTestKitsGrant_HandlesItsQueue()
    {
        await using WalrusBroker broker = await StartAsync(WalrusGrant.HandleQueue(Topic, Group));
        await using WalrusConnection shop = LogIn(broker, "shop");

        await CheckAsync(broker, shop);
    }

    private static async Task CheckAsync(WalrusBroker broker, WalrusConnection shop)
    {
        await using WalrusConnection admin = LogIn(broker, "admin");
        await admin.Producer.ProduceAsync(Topic, "key", 1);
        await RejectOneAsync(shop);

        await Wait.UntilAsync(async () => (await admin.Admin.DescribeQueueAsync(Topic, Group)).DeadLetters is { Count: 1, IsKept: true });
        (await admin.Admin.GetGroupConfigsAsync(Group))["walrus.share.backoff.ms"].ShouldBe("5000");
        Func<Task>[] forbidden =
        [
            () => shop.Admin.ListDeadLettersAsync(new(Topic, Group)),
            () => shop.Admin.RetryDeadLettersAsync(Topic, Group),
            () => shop.Admin.DiscardDeadLettersAsync(new(Topic, Group, new DeadLetterFilter())),
            () => shop.Admin.CreateQueueAsync("other", Group),
        ];
        foreach (Func<Task> request in forbidden)
        {
            (await Should.ThrowAsync<ServerErrorException>(request)).Code.ShouldBe(ServerErrorCode.AccessDenied);
        }
    }

    private static async Task RejectOneAsync(WalrusConnection worker)
    {
        QueueOptions options = new() { OrderByKey = true, Backoff = TimeSpan.FromSeconds(5) };
        await using var records = worker.Consumer.ReceiveAsync<int>(Topic, Group, options).GetAsyncEnumerator();
        await records.MoveNextAsync().AsTask().Soon();
        records.Current.Reject("invalid");
    }

    private static Task<WalrusBroker> StartAsync(WalrusGrant grant) => WalrusBroker.StartAsync(
        new() { AdminPassword = Password, Topics = [new(Topic)], Users = [new("shop", Password) { Grants = [grant] }] });

    private static string AddressOf(WalrusBroker broker, string user) => $"walrus://{user}:{Password}@{broker.Address}";

    private static WalrusConnection LogIn(WalrusBroker broker, string user) => new(AddressOf(broker, user));
}
