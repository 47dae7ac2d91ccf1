using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;

namespace Walrus.Broker.Tests.Schedules;

/// <summary>The topic <c>orders</c> and its schedule topic.</summary>
internal static class Reminders
{
    public const string Orders = "orders";
    public const string Later = "orders.later";

    public static WalrusBrokerOptions Options { get; } = new()
    {
        Topics = [new(Orders), new(Later) { Settings = new Dictionary<string, string> { [ScheduleNames.Target] = Orders } }],
    };

    public static string InHours(double hours) => $"{TimeProvider.System.GetUtcNow().AddHours(hours).ToUnixTimeMilliseconds()}";

    public static Task ScheduleAsync(this WalrusTestKit kit, string value, double hours) => kit.SeedAsync(
        Later,
        new WalrusRecord("key", value) { Headers = new Dictionary<string, string?> { [ScheduleNames.DeliverAtHeader] = InHours(hours) } });

    /// <summary>Waits for as many records in the target, and compares their values.</summary>
    public static async Task ExpectAsync(this WalrusTestKit kit, params string[] values) =>
        (await kit.WaitForRecordsAsync(Orders, count: values.Length)).Select(static record => record.Value).ShouldBe(values);

    public static Task UntilPendingAsync(this WalrusClient client, long pending, string topic = Later) =>
        Wait.UntilAsync(async () => (await client.DescribeAsync(topic)).Schedule is { IsComplete: true } found && found.Pending == pending);

    public static Task SetAsync(this WalrusClient client, string topic, string name, string? value) =>
        client.ConfigureAsync(topic, new SettingsPatch().WithConfig(name, value));
}
