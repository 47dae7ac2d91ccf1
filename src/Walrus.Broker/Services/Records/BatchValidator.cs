using System.Globalization;
using Walrus.Cluster;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Validates record batches against the batch format and the topic's settings, for all front ends.</summary>
internal sealed class BatchValidator(TimeProvider time)
{
    public const string TimestampType = "message.timestamp.type";
    public const string LogAppendTime = "LogAppendTime";

    private const string AheadMax = "message.timestamp.after.max.ms";
    private const long AheadMillisecondsDefault = 3_600_000;

    private readonly BatchIntake _intake = new();

    /// <summary>Validates one batch. <paramref name="defaultBytesMax"/> applies if the topic does not set max.message.bytes.</summary>
    public BatchValidation Validate(TopicConfiguration topic, ReadOnlyMemory<byte> batch, int defaultBytesMax)
    {
        int bytesMax = topic.Kept.MessageBytesMax ?? defaultBytesMax;
        if (batch.Length > bytesMax)
        {
            return new BatchValidation(IntakeFault.TooLarge, $"the batch has {batch.Length} bytes; raise the topic's max.message.bytes above {bytesMax}");
        }

        IntakeRules rules = RulesOf(topic, time.GetUtcNow());
        IntakeResult result = _intake.Take(batch, rules);
        return result.Fault == IntakeFault.None
            ? new BatchValidation(IntakeFault.None, null) { Batch = result.Batch, AppendTime = rules.AppendTime }
            : new BatchValidation(result.Fault, Describe(result.Fault)) { RejectedRecords = [.. result.Refused] };
    }

    /// <summary>What a topic wants of its entries.</summary>
    private static IntakeRules RulesOf(TopicConfiguration topic, DateTimeOffset now) => new()
    {
        Newest = new EntryTimestamp(long.CreateSaturating((Int128)now.ToUnixTimeMilliseconds() + AheadMilliseconds(topic))),
        NeedsKeys = topic.Kept.IsCompacted,
        AppendTime = topic.Kept.Find(TimestampType) == LogAppendTime ? EntryTimestamp.From(now) : null,
    };

    /// <summary>Why a batch is refused, for people.</summary>
    private static string Describe(IntakeFault fault) => fault switch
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
