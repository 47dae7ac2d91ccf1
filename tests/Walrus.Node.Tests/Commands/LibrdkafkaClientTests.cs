using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Kafka.Librdkafka;
using Walrus.Kafka;

namespace Walrus.Node.Tests.Commands;

public sealed class LibrdkafkaClientTests
{
    [Theory]
    [InlineData("confluent-kafka-dotnet", "2.16.0", "app", 10, true)]
    [InlineData("confluent-kafka-python", "2.14.0-rdkafka-2.14.0", "app", 9, true)]
    [InlineData("kafka-python", "2.3.0", "app", 9, false)]
    [InlineData("shop", "1.0-rdkafka-2.16.0", "app", 10, true)]
    [InlineData("shop", "1.0", "rdkafka", 10, true)]
    [InlineData("shop", "1.0", "app", 9, true)]
    [InlineData("shop", "1.0", "app", 10, false)]
    [InlineData("apache-kafka-java", "3.9.0", "rdkafka", 9, false)]
    [InlineData(null, null, "rdkafka", 9, false)]
    public void Needs_ForAnOffsetFetch_FollowsTheNamesAndThenTheVersion(
        string? software, string? softwareVersion, string clientId, short version, bool expected)
    {
        LibrdkafkaClient client = new(Workarounds.None);

        client.Identify(new ApiVersionsRequest(software, softwareVersion), clientId);

        client.Needs(Workarounds.UnstableOffsets, version).ShouldBe(expected);
    }

    [Fact]
    public void Needs_WithOneWorkaroundDisabled_KeepsTheOthers()
    {
        LibrdkafkaClient client = new(Workarounds.EpochEnd);

        client.Identify(new ApiVersionsRequest("librdkafka", "2.16.0"), "app");

        client.Needs(Workarounds.EpochEnd, 2).ShouldBeFalse();
        client.Needs(Workarounds.FirstBatch, 10).ShouldBeTrue();
    }
}
