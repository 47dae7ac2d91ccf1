using System.Text;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using static Walrus.Broker.Tests.Schedules.Reminders;

namespace Walrus.Broker.Tests.Schedules;

/// <summary>A record with a delivery time is written to a topic that is not a schedule topic.</summary>
public sealed class MisdirectedRecordTests
{
    private const string Header = ScheduleNames.DeliverAtHeader;

    [Theory]
    [InlineData(Orders, "write the record to orders.later")]
    [InlineData("logs", "topics schedule logs")]
    public async Task Record_ThatIsNotDue_IsRejectedOnEveryFrontEnd(string topic, string fix)
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(Options with { HttpPort = 0 });
        await using WalrusConnection walrus = new(broker.Address);
        using HttpClient http = new();
        ProducerConfig config = new() { BootstrapServers = broker.Address, CompressionType = CompressionType.Gzip };
        using IProducer<Null, string> kafka = new ProducerBuilder<Null, string>(config).Build();
        string time = InHours(1);

        Message<Null, string> message = new() { Value = new string('x', 1_000), Headers = [new(Header, Encoding.ASCII.GetBytes(time))] };
        (await Should.ThrowAsync<KafkaException>(() => kafka.ProduceAsync(topic, message))).Error.Code.ShouldBe(ErrorCode.InvalidRecord);
        ProducerRecord<string> typed = new("key", "early") { Headers = { [Header] = time } };
        (await Should.ThrowAsync<WalrusException>(() => walrus.Producer.ProduceAsync(topic, typed))).Message.ShouldContain(fix);
        using StringContent json =
            new($$"""{"value":"early","headers":[{"name":"{{Header}}","value":"{{time}}"}]}""", Encoding.UTF8, "application/json");
        using HttpResponseMessage posted = await http.PostAsync(new Uri(broker.HttpAddress!, $"api/v1/topics/{topic}/entries"), json);
        (await posted.Content.ReadAsStringAsync()).ShouldContain(fix);

        (await walrus.Admin.StateAsync(topic)).Partitions[0].EndOffset.ShouldBe(0);
    }

    [Theory]
    [InlineData(Orders, Header, "past", null, true)]
    [InlineData(Orders, Header, "past", ScheduleNames.ScheduledFromHeader, true)]
    [InlineData(Orders, Header, "future", ScheduleNames.ScheduledFromHeader, false)]
    [InlineData("logs", Header, "future", ScheduleNames.ScheduledFromHeader, true)]
    [InlineData("logs", Header, "future", "walrus-dead-topic", true)]
    [InlineData(Orders, Header, "2030-01-01", null, false)]
    [InlineData(Orders, "Walrus-Deliver-At", "future", null, false)]
    public async Task Record_WithOtherTimesAndHeaders_IsAcceptedOnlyIfItAsksForNoDelay(
        string topic, string name, string time, string? other, bool isAccepted)
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(Options);
        Dictionary<string, string?> headers = new(StringComparer.Ordinal)
        {
            [other ?? "source"] = "copied",
            [name] = time switch { "past" => InHours(-1), "future" => InHours(1), _ => time },
        };

        Exception? failure =
            await Record.ExceptionAsync(() => broker.TestKit.SeedAsync(topic, new WalrusRecord("key", "value") { Headers = headers }));

        (failure is null).ShouldBe(isAccepted, failure?.Message);
    }
}
