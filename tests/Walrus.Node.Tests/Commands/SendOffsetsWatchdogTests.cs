using Walrus.Broker.Frontends.Kafka.Connections;
using Walrus.Kafka;
using Walrus.Testing;

namespace Walrus.Node.Tests.Commands;

public sealed class SendOffsetsWatchdogTests
{
    private readonly ManualTime _time = new();
    private readonly SendOffsetsWatchdog _watchdog;

    public SendOffsetsWatchdogTests() => _watchdog = new(_time);

    [Fact]
    public void Connection_ThatIsIdle_IsClosedOnlyAfterLibrdkafkaAddsOffsets()
    {
        IsClosed("app", "librdkafka", ApiKey.Metadata).ShouldBeFalse();
        IsClosed("app", "librdkafka", ApiKey.AddOffsetsToTxn, ApiKey.EndTxn).ShouldBeFalse();
        IsClosed("app", "apache-kafka-java", ApiKey.AddOffsetsToTxn).ShouldBeFalse();
        IsClosed("app", "librdkafka", ApiKey.AddOffsetsToTxn).ShouldBeTrue();
    }

    [Fact]
    public void Connection_AfterAStall_IsClosedOnlyIfItMayBeTheStalledProducers()
    {
        IsClosed("app", "librdkafka", ApiKey.AddOffsetsToTxn).ShouldBeTrue();

        IsClosed("app", "librdkafka", ApiKey.Metadata).ShouldBeTrue();
        IsClosed("app", "librdkafka", ApiKey.Produce, ApiKey.Metadata).ShouldBeFalse();
        IsClosed("other", "librdkafka", ApiKey.Metadata).ShouldBeFalse();
        _time.Advance(SendOffsetsWatchdog.RepeatTime);
        IsClosed("app", "librdkafka", ApiKey.Metadata).ShouldBeFalse();
    }

    private bool IsClosed(string host, string software, params ApiKey[] requests)
    {
        bool isClosed = false;
        using SendOffsetsWatchdog.Connection connection = new(_watchdog, host, () => isClosed = true);
        connection.Received(ApiKey.ApiVersions, new ApiVersionsRequest(software, "1"));
        Array.ForEach(requests, key => connection.Received(key, request: null));
        _time.Advance(SendOffsetsWatchdog.IdleMax);
        return isClosed;
    }
}
