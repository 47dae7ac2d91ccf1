using System.Buffers.Binary;
using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>A request of <c>walrus-cli mirror</c>. All of them are idempotent.</summary>
internal closed record MirrorRequest : AdminRequest;

/// <summary><c>LIST-MIRRORS</c>: describes the topics that match <see cref="TopicPatterns"/>, whether or not they are mirrors.</summary>
internal sealed record MirrorListRequest(IReadOnlyList<string> Patterns) : MirrorRequest;

/// <summary><c>SYNC-MIRROR</c>: creates a mirror topic, or adds its new partitions and updates its configs.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Source">The source's cluster ID and topic ID.</param>
/// <param name="Starts">The log start offset of each partition. A partition that is added to an existing topic starts at 0.</param>
/// <param name="Configs">Kafka topic configs.</param>
/// <param name="CaughtUpMs">The Unix time up to which all records are copied. For a new topic, the current time.</param>
internal sealed record MirrorSyncRequest(
    string Topic, string Source, IReadOnlyList<long> Starts, IReadOnlyDictionary<string, string> Configs, long CaughtUpMs) : MirrorRequest
{
    /// <summary>The configs that have their default on the source, and so return to their default.</summary>
    public IReadOnlyList<string>? Resets { get; init; }

    /// <summary>
    /// New log start offsets, by partition. Unless it is null, retention is suspended until the promotion, because the mirror repeats
    /// the source's deletions.
    /// </summary>
    public IReadOnlyDictionary<int, long>? Trims { get; init; }

    /// <summary>Whether to only name the ignored configs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool DryRun { get; init; }
}

/// <summary><c>MIRROR-TAILS</c>: identifies the last record before the given end offset of each partition.</summary>
internal sealed record MirrorTailsRequest(string Topic, long Id, IReadOnlyDictionary<int, long> Ends) : MirrorRequest;

/// <summary>What keeps a position in a topic.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<ReaderKind>))]
internal enum ReaderKind
{
    [JsonStringEnumMemberName("consumer")]
    ConsumerGroup,

    [JsonStringEnumMemberName("share")]
    ShareGroup,

    [JsonStringEnumMemberName("native")]
    NativeGroup,

    [JsonStringEnumMemberName("cursor")]
    Cursor,
}

/// <summary>What a reader stores in a partition, besides its offset.</summary>
/// <param name="Metadata">The metadata of a consumer group's commit.</param>
/// <param name="Done">See <see cref="SavedGroupDocument"/>.</param>
/// <param name="Failures">See <see cref="SavedGroupDocument.Failures"/>.</param>
internal sealed record OffsetDetails(string? Metadata = null, IReadOnlyList<long>? Done = null, IReadOnlyList<long>? Failures = null);

/// <summary><c>MIRROR-OFFSETS</c>: sets the offsets of a group or a cursor, unless it is in use.</summary>
internal sealed record MirrorOffsetsRequest(string Topic, long Id, string Group, IReadOnlyDictionary<int, long> Offsets) : MirrorRequest
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ReaderKind Kind { get; init; }

    public IReadOnlyDictionary<int, OffsetDetails>? Details { get; init; }

    /// <summary>True for the write of a promotion. The topic then rejects the offsets of a running mirror.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsFinal { get; init; }
}

/// <summary>
/// <c>MIRROR-CONFIGS</c>: sets a group's configs, and resets those with a null value. A group that has offsets in a writable topic keeps
/// its configs.
/// </summary>
internal sealed record MirrorConfigsRequest(string Group, IReadOnlyDictionary<string, string?> Configs, bool DryRun = false)
    : MirrorRequest;

/// <summary><c>PREVIEW-RETENTION</c>: applies a topic's retention on paper. <paramref name="Bytes"/> replaces its limits.</summary>
internal sealed record RetentionPreviewRequest(string Topic, long? Bytes = null) : MirrorRequest;

/// <summary><c>PROMOTE-MIRROR</c>: makes a mirror topic permanently writable. <paramref name="End"/> sums its end offsets.</summary>
internal sealed record MirrorPromotionRequest(string Topic, long Id, long End) : MirrorRequest;

/// <summary>The target cluster.</summary>
internal sealed record MirrorListDocument(string ClusterId, IReadOnlyList<MirrorTopicDocument> Topics);

/// <summary>A topic of the target cluster.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Id">The topic ID.</param>
/// <param name="Source">Null unless a mirror created the topic.</param>
/// <param name="CaughtUpMs">See <see cref="MirrorSyncRequest"/>.</param>
/// <param name="PromotedEnd">Null until the topic is promoted; see <see cref="MirrorPromotionRequest"/>.</param>
/// <param name="Ends">The high watermarks of a read-only mirror topic. An item is null while its partition is unavailable.</param>
internal sealed record MirrorTopicDocument(
    string Topic, long Id, string? Source, long CaughtUpMs, long? PromotedEnd, IReadOnlyList<long?> Ends)
{
    /// <summary>The log start offsets of a read-only mirror topic.</summary>
    public IReadOnlyList<long>? Starts { get; init; }
}

/// <summary>The result of MIRROR-CONFIGS.</summary>
/// <param name="Configs">The group's configs after the request, or those that it would have after a dry run.</param>
/// <param name="Ignored">The configs that were not copied, because Walrus does not know them or their values.</param>
/// <param name="DeadLetterProblem">Why the group cannot write its dead letters, or null.</param>
internal sealed record MirrorConfigsDocument(
    IReadOnlyDictionary<string, string> Configs, IReadOnlyList<string> Ignored, string? DeadLetterProblem);

/// <summary>The log start offset that retention would leave in each partition.</summary>
internal sealed record RetentionPreviewDocument(IReadOnlyList<long> Starts);

/// <summary>Names the configs that were not copied, because Walrus does not know them or their values.</summary>
internal sealed record MirrorSyncDocument(IReadOnlyList<string> Ignored);

/// <summary>An unavailable partition is missing.</summary>
internal sealed record MirrorTailsDocument(IReadOnlyDictionary<int, LogTail> Partitions);

/// <summary>A partition's log start offset, and its last record if it has any.</summary>
internal sealed record LogTail(long Start, RecordDigest? Last);

/// <summary>The group's committed offsets after the request.</summary>
internal sealed record MirrorOffsetsDocument(IReadOnlyDictionary<int, long> Offsets, bool HasMembers);

/// <summary>Identifies a record without revealing it.</summary>
/// <param name="Offset">The record's offset.</param>
/// <param name="Checksum">A CRC-32C of its timestamp, key, value and headers.</param>
/// <param name="LiveKey">A CRC-32C of its key. Null for a tombstone or a record without a key.</param>
internal sealed record RecordDigest(long Offset, uint Checksum, uint? LiveKey)
{
    public static RecordDigest Of(in BatchRecord record) => new(
        record.Offset.Value,
        BinaryPrimitives.ReadUInt32BigEndian(RecordBatchWriter.Write([record]).AsSpan(RecordBatchWriter.ChecksumAt)),
        record.Value is null ? null : KeyOf(record));

    public static uint? KeyOf(in BatchRecord record) => record.Key is { } key ? Crc32C.Compute(key.Span) : null;
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(MirrorListDocument))]
[JsonSerializable(typeof(MirrorSyncDocument))]
[JsonSerializable(typeof(MirrorTailsDocument))]
[JsonSerializable(typeof(MirrorOffsetsDocument))]
[JsonSerializable(typeof(MirrorConfigsDocument))]
[JsonSerializable(typeof(RetentionPreviewDocument))]
internal sealed partial class MirrorJson : JsonSerializerContext;
