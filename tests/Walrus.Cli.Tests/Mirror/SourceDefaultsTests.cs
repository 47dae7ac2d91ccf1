using Walrus.Mirroring.Configuration;

namespace Walrus.Cli.Tests.Mirror;

public sealed class SourceDefaultsTests
{
    [Fact]
    public void ForConsumer_WithoutSettings_RefreshesMetadataAndKeepsTheSocketTimeout()
    {
        var config = SourceDefaults.ForConsumer(new Dictionary<string, string>());

        config.TopicMetadataRefreshIntervalMs.ShouldBe(1_000);
        config.SocketTimeoutMs.ShouldBeNull();
    }

    [Fact]
    public void ForAdmin_WithTheUsersSettings_KeepsThem()
    {
        var config = SourceDefaults.ForAdmin(
            new Dictionary<string, string> { ["socket.timeout.ms"] = "9000", ["topic.metadata.refresh.interval.ms"] = "7000" });

        config.SocketTimeoutMs.ShouldBe(9_000);
        config.TopicMetadataRefreshIntervalMs.ShouldBe(7_000);
        config.MetadataMaxAgeMs.ShouldBeNull();
    }
}
