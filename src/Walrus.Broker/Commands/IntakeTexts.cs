using System.Globalization;
using Walrus.Broker.Kafka.Configs;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Storage;

namespace Walrus.Broker.Commands;

/// <summary>What topics want of batches that clients have made, and what is wrong with those that are refused: the same by both protocols.</summary>
internal static class IntakeTexts
{
    /// <summary>The setting that says how far a record's time may be ahead of this clock.</summary>
    private const string AheadMax = "message.timestamp.after.max.ms";

    private const long AheadMillisecondsDefault = 3_600_000;

    /// <summary>What a topic wants of its entries.</summary>
    public static IntakeRules RulesOf(TopicConfiguration topic, DateTimeOffset now) => new()
    {
        Newest = new EntryTimestamp(long.CreateSaturating((Int128)now.ToUnixTimeMilliseconds() + AheadMilliseconds(topic))),
        NeedsKeys = topic.Kept.IsCompacted,
        AppendTime = topic.Kept.Find(TopicConfig.TimestampType) == TopicConfig.AppendTime ? EntryTimestamp.From(now) : null,
    };

    /// <summary>Why a batch is refused, for people.</summary>
    public static string Of(IntakeFault fault) => fault switch
    {
        IntakeFault.NoBatch => "the records are not just one batch of version 2",
        IntakeFault.Checksum => "the batch does not match its checksum",
        IntakeFault.TooLarge => "the batch has more in it than a batch may have",
        IntakeFault.Marks => "the batch is a transactional or control batch, which is not supported, or its producer has no epoch or sequence",
        IntakeFault.Time => $"a record's time is further ahead of this broker's clock than the topic allows ({AheadMax}, 1 hour unless set)",
        IntakeFault.Key => "a record has no key, and the topic keeps the newest of each key",
        IntakeFault.Compression => "the batch is compressed in a way that cannot be read",
        _ => "the records do not parse, or are not as many as the batch says",
    };

    private static long AheadMilliseconds(TopicConfiguration topic) =>
        long.TryParse(topic.Kept.Find(AheadMax), CultureInfo.InvariantCulture, out long milliseconds) ? milliseconds : AheadMillisecondsDefault;
}
