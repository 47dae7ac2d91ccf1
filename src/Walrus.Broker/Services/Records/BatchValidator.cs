using System.Globalization;
using System.Runtime.InteropServices;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Validates record batches against the batch format and the topic's settings, for all front ends.</summary>
internal sealed class BatchValidator(BatchIntake intake, IClusterView view, TimeProvider time, TimeProvider scheduleClock)
{
    public const string TimestampType = "message.timestamp.type";
    public const string LogAppendTime = "LogAppendTime";
    public const string DecompressedMax = "max.decompressed.message.bytes";

    private const string AheadMax = "message.timestamp.after.max.ms";
    private const string BehindMax = "message.timestamp.before.max.ms";
    private const long AheadMillisecondsDefault = 3_600_000;

    public BatchValidator WithClock(TimeProvider clock) => new(intake, view, clock, scheduleClock);

    /// <summary>Calls <paramref name="visitor"/> for each record until it returns false, unless the batch is malformed.</summary>
    public void Visit(ReadOnlyMemory<byte> batch, EntryPredicate visitor) =>
        _ = intake.Take(batch, new IntakeRules { AllowsTransactional = true, Visitor = visitor });

    /// <summary>Validates one batch. <paramref name="defaultBytesMax"/> applies if the topic does not set max.message.bytes.</summary>
    public BatchValidation Validate(
        TopicMetadata metadata,
        ReadOnlyMemory<byte> batch,
        int defaultBytesMax,
        BatchKind alsoAllowed,
        SchemaIdCheck? schemaIds,
        ScheduleCheck? schedule)
    {
        TopicConfiguration topic = metadata.Configuration;
        TopicConfiguration target = schedule?.Target?.Configuration ?? topic;
        int bytesMax = Math.Min(topic.Extra.MessageBytesMax ?? int.MaxValue, target.Extra.MessageBytesMax ?? defaultBytesMax);
        if (batch.Length > bytesMax)
        {
            return new BatchValidation(
                IntakeFault.TooLarge,
                $"the batch has {batch.Length} bytes, but the limit is {bytesMax}; "
                    + $"send smaller batches, or raise the topic's max.message.bytes{(schedule is null ? "" : " and that of its target")}");
        }

        DateTimeOffset now = time.GetUtcNow();
        IntakeRules rules = RulesOf(topic, now) with
        {
            // Restored and copied records are exempt, because they have aged since they were accepted.
            Oldest = new EntryTimestamp(long.TryParse(topic.Extra.Find(BehindMax), CultureInfo.InvariantCulture, out long behind)
                ? now.ToUnixTimeMilliseconds() - behind
                : long.MinValue),
            AllowsTransactional = alsoAllowed == BatchKind.Transactional,
            AllowsPlaceholder = alsoAllowed == BatchKind.Placeholder,
            RejectsHidden = true,
            Visitor = schemaIds is null ? null : schemaIds.Add,
        };
        rules = schedule is null ? rules : WithSchedule(rules, RulesOf(target, now), schedule);
        BatchValidation validation = metadata.IsSchedule
            ? Validate(batch, rules, schemaIds)
            : ValidateUnscheduled(metadata.Name, batch, rules, schemaIds);
        if (schedule?.Problem is { } problem)
        {
            return new BatchValidation(IntakeFault.Entries, problem) { RejectedRecords = schedule.Rejected };
        }

        ServedBatches.RecordProducerCodec(MemoryMarshal.AsMemory(validation.Batch.Bytes).Span);
        return validation;
    }

    /// <summary>The codec of a restored batch is not its producer's, so the batch is served uncompressed.</summary>
    public BatchValidation ValidateRestored(TopicConfiguration topic, ReadOnlyMemory<byte> batch) =>
        Validate(batch, RulesOf(topic, time.GetUtcNow()) with { AllowsPlaceholder = true, RepairsVarInts = true }, schemaIds: null);

    /// <summary>
    /// Checks only the format. The source has accepted these records, possibly under other topic settings. The batch's codec is the
    /// mirror's and not the producer's, so the batch is served uncompressed.
    /// </summary>
    public BatchValidation ValidateMirrored(ReadOnlyMemory<byte> batch)
    {
        BatchValidation validation = Validate(batch, new IntakeRules { AllowsPlaceholder = true, RepairsVarInts = true }, schemaIds: null);
        return validation.Batch.Producer is null ? validation : new(IntakeFault.Marks, "a mirrored batch must not have a producer ID");
    }

    /// <summary>Omits the topic's size limit and schema check.</summary>
    public BatchValidation ValidateCopy(TopicConfiguration topic, ReadOnlyMemory<byte> batch) =>
        Validate(batch, RulesOf(topic, time.GetUtcNow()), schemaIds: null);

    private BatchValidation Validate(ReadOnlyMemory<byte> batch, in IntakeRules rules, SchemaIdCheck? schemaIds) =>
        ValidationOf(intake.Take(batch, rules), rules, schemaIds);

    private BatchValidation ValidateUnscheduled(TopicName topic, ReadOnlyMemory<byte> batch, in IntakeRules rules, SchemaIdCheck? schemaIds)
    {
        IntakeResult result = intake.Take(batch, rules with { WatchedHeader = ScheduleNames.DeliverAtHeader });
        if (result.HasWatchedHeader)
        {
            DeliveryTimeCheck check = new(topic, view.State, scheduleClock.GetUtcNow().ToUnixTimeMilliseconds());
            Visit(batch, check.Add);
            if (check.Problem is { } problem)
            {
                return new BatchValidation(IntakeFault.Entries, problem) { RejectedRecords = [check.Index] };
            }
        }

        return ValidationOf(result, rules, schemaIds);
    }

    private static BatchValidation ValidationOf(in IntakeResult result, in IntakeRules rules, SchemaIdCheck? schemaIds) =>
        result.Fault == IntakeFault.None
            ? new BatchValidation(IntakeFault.None, null) { Batch = result.Batch, AppendTime = rules.AppendTime, SchemaIds = schemaIds }
            : new BatchValidation(result.Fault, Describe(result.Fault)) { RejectedRecords = [.. result.Refused] };

    private static IntakeRules WithSchedule(IntakeRules own, in IntakeRules ofTarget, ScheduleCheck schedule) => own with
    {
        CompressedEntryBytesMax = Math.Min(own.CompressedEntryBytesMax, ofTarget.CompressedEntryBytesMax),
        Visitor = (in record) => schedule.Add(record, own.AppendTime is not null) && own.Visitor?.Invoke(record) != false,
    };

    private static IntakeRules RulesOf(TopicConfiguration topic, DateTimeOffset now) => new()
    {
        Newest = new EntryTimestamp(long.CreateSaturating((Int128)now.ToUnixTimeMilliseconds() + AheadMilliseconds(topic))),
        CompressedEntryBytesMax =
            int.TryParse(topic.Extra.Find(DecompressedMax), CultureInfo.InvariantCulture, out int bytes) ? bytes : int.MaxValue,
        NeedsKeys = topic.Extra.IsCompacted,
        AppendTime = topic.Extra.Find(TimestampType) == LogAppendTime ? EntryTimestamp.From(now) : null,
    };

    private static string Describe(IntakeFault fault) => fault switch
    {
        IntakeFault.NoBatch => "the payload must be exactly one record batch in format v2",
        IntakeFault.Checksum => "the batch does not match its checksum",
        IntakeFault.TooLarge => "the batch's content exceeds the size limit; send smaller batches",
        IntakeFault.Marks =>
            "the batch header is not allowed: it marks a control batch, marks a transactional batch from a non-transactional producer, or "
                + "has a producer ID without an epoch or sequence number",
        IntakeFault.Time =>
            $"a record's timestamp is further ahead of this broker's clock than the topic allows ({AheadMax}, 1 hour unless set), "
                + $"or further behind it ({BehindMax})",
        IntakeFault.Key => "a record has no key, but a compacted topic requires one",
        IntakeFault.EntryTooLarge => $"a compressed record is larger than the topic's {DecompressedMax}",
        IntakeFault.Headers => $"a record exceeds the limit of {BatchLimits.EntryHeadersMax} headers; move some of them into its value",
        IntakeFault.Hidden => $"a record has the header {HiddenRecords.Header}, which only the broker may write; remove it",
        IntakeFault.Compression =>
            "the batch cannot be decompressed by every Kafka client; send valid data with independent LZ4 blocks, one gzip member, or a "
                + "zstd window of at most 128 MiB",
        _ => "the records are malformed, or their count does not match the batch header",
    };

    private static long AheadMilliseconds(TopicConfiguration topic) =>
        long.TryParse(topic.Extra.Find(AheadMax), CultureInfo.InvariantCulture, out long milliseconds)
            ? milliseconds
            : AheadMillisecondsDefault;
}
