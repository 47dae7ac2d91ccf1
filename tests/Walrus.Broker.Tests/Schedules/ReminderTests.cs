// <readme>
using Confluent.Kafka;
using Walrus.Client;

namespace Walrus.Broker.Tests.Schedules;

public sealed class ReminderTests
{
    [Fact]
    public async Task Reminders_ForTheNextDays_ArriveByTheirDueTimes()
    {
        await using var broker = await WalrusBroker.StartAsync(new() { Topics = [new("reminders")] });
        await using var walrus = new WalrusConnection(broker.Address);
        await walrus.Admin.CreateScheduleAsync("reminders");
        var tomorrow = TimeProvider.System.GetUtcNow().AddDays(1);

        // Walrus.Client finds the schedule topic by itself.
        var second = new ProducerRecord<string>("invoice-7", "overdue") { DeliverAt = tomorrow.AddDays(1) };
        await walrus.Producer.ProduceAsync("reminders", second);

        // A Kafka producer writes to the schedule topic, with the time in a header.
        var config = new ProducerConfig { BootstrapServers = broker.Address };
        using var kafka = new ProducerBuilder<string, string>(config).Build();
        var time = System.Text.Encoding.ASCII.GetBytes($"{tomorrow.ToUnixTimeMilliseconds()}");
        Headers headers = [new Header("walrus-deliver-at", time)];
        await kafka.ProduceAsync("reminders.later", new() { Key = "invoice-7", Value = "due", Headers = headers });

        await broker.TestKit.DeliverScheduledAsync("reminders");   // A test need not wait two days.

        var delivered = await broker.TestKit.WaitForRecordsAsync("reminders", count: 2);
        Assert.Equal(["due", "overdue"], delivered.Select(record => record.Value));
    }
}
// </readme>
