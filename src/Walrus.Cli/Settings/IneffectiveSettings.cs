using Walrus.Protocol;

namespace Walrus.Cli.Settings;

/// <summary>Finds topic settings that the broker stores but does not apply.</summary>
internal static class IneffectiveSettings
{
    private const string Tiering = "remote.storage.enable";

    private static readonly string[] TieringOnly = ["local.retention.ms", "local.retention.bytes", "remote.log.copy.disable"];

    /// <summary>The settings that docs/kafka.md lists as accepted without effect.</summary>
    private static readonly string[] Ignored =
    [
        "compression.type", "compression.gzip.level", "compression.lz4.level", "compression.zstd.level", "file.delete.delay.ms",
        "flush.messages", "flush.ms", "follower.replication.throttled.replicas", "leader.replication.throttled.replicas",
        "index.interval.bytes", "preallocate", "remote.copy.lag.bytes", "remote.copy.lag.ms", "remote.log.delete.on.disable",
        "segment.index.bytes", "segment.jitter.ms", "unclean.leader.election.enable",
    ];

    /// <summary>Returns the warnings about a change. <paramref name="topic"/> is the state after it, or null if that is unknown.</summary>
    public static IEnumerable<string> Find(SettingsPatch change, DescriptionDocument? topic)
    {
        var isLocal = topic is not null && topic.Configs?.GetValueOrDefault(Tiering) != "true";
        foreach (var (name, _) in change.Configs?.Where(static config => config.Value is not null) ?? [])
        {
            if (Ignored.Contains(name))
            {
                yield return $"{name} is stored for Kafka compatibility, but has no effect: see docs/kafka.md";
            }
            else if (isLocal && TieringOnly.Contains(name))
            {
                yield return $"{name} has no effect without {Tiering}=true";
            }
        }
    }
}
