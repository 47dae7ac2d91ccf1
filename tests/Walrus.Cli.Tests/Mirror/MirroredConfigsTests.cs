using Walrus.Mirroring;
using Walrus.Mirroring.Clients;

namespace Walrus.Cli.Tests.Mirror;

public sealed class MirroredConfigsTests
{
    private const string Unlimited = "9223372036854775807";

    /// <summary>A leading ! marks an override.</summary>
    [Theory]
    [InlineData("delete.retention.ms=-1", "delete.retention.ms", Unlimited)]
    [InlineData("redpanda.remote.write=false", "delete.retention.ms", Unlimited)]
    [InlineData("!segment.ms=-1", "segment.ms", Unlimited)]
    [InlineData("min.cleanable.dirty.ratio=-1", "min.cleanable.dirty.ratio", "0")]
    [InlineData("cleanup.policy=Compact", "cleanup.policy", "compact")]
    [InlineData("cleanup.policy=none", "cleanup.policy", "")]
    [InlineData("compression.type=none", "compression.type", "uncompressed")]
    [InlineData("cleanup.policy=delete", "retention.ms", "-1")]
    [InlineData("cleanup.policy=delete", "message.timestamp.after.max.ms", Unlimited)]
    [InlineData("message.timestamp.after.max.ms=9 !message.timestamp.difference.max.ms=7", "message.timestamp.after.max.ms", "7")]
    [InlineData("message.timestamp.difference.max.ms=7 message.timestamp.after.max.ms=9", "message.timestamp.after.max.ms", "9")]
    [InlineData("confluent.key.schema.validation=false !redpanda.key.schema.id.validation=true", "confluent.key.schema.validation", "true")]
    [InlineData("max.message.bytes=20971520", "max.message.bytes", "16777216")]
    [InlineData("!confluent.placement.constraints={}", "confluent.placement.constraints", null)]
    [InlineData("!remote.log.msk.disable.policy=Delete", "remote.log.msk.disable.policy", null)]
    public void Select_OfAnotherDialect_ReturnsKafkasValue(string reported, string name, string? expected) =>
        MirroredConfigs.Select(Topic(reported)).GetValueOrDefault(name).ShouldBe(expected);

    [Fact]
    public void TombstoneRetention_OfMinusOne_IsUnlimited() =>
        MirroredConfigs.TombstoneRetention(Topic("cleanup.policy=compact delete.retention.ms=-1")).ShouldBe(EntryTimestamp.RetentionAgeMax);

    [Fact]
    public void FindResets_OfDefaults_OmitsCopiedAndTieringConfigs() =>
        MirroredConfigs.FindResets(Topic("segment.ms=1 !flush.ms=1 retention.ms=1 remote.storage.enable=false")).ShouldBe(["segment.ms"]);

    [Fact]
    public void ShareState_WithFinishedRecordsAtItsStart_BeginsAtTheFirstUnfinishedOne()
    {
        (long offset, Protocol.OffsetDetails details) =
            new ShareState(4, [new(0, 1, 2, 1), new(3, 5, 2, 1), new(6, 6, 4, 5), new(7, 8, 0, 2), new(9, 11, 2, 1)]).ToProgress();

        offset.ShouldBe(7);
        details.Done.ShouldBe([9, 12]);
        details.Failures.ShouldBe([7, 2, 0, 8, 2, 0]);
    }

    private static SourceTopic Topic(string configs) => new(
        "orders", "id",
        [.. configs.Split(' ').Select(one => new SourceConfig(one.TrimStart('!').Split('=')[0], one.Split('=')[1], one[0] == '!'))],
        []);
}
