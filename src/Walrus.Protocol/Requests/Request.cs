using System.Buffers;

namespace Walrus.Protocol;

/// <summary>A parsed request or a parse error. The payload is a slice of the frame and is valid only as long as that memory.</summary>
internal readonly struct Request
{
    /// <summary>The <see cref="Partition"/> value with which an APPEND request lets the broker choose the partition.</summary>
    public const int AnyPartition = -1;

    /// <summary>The command. If it is <see cref="RequestKind.Invalid"/>, only <see cref="Error"/> is meaningful.</summary>
    public RequestKind Kind { get; init; }

    /// <summary>The topic, or <c>default</c> if the request has none. Only TRIM accepts an internal topic.</summary>
    public TopicName Topic { get; init; }

    /// <summary>
    /// For REGISTER, the new topic's partition count: 1 to 1,024; 1 when the client omitted it.
    /// </summary>
    public int Partitions { get; init; }

    /// <summary>
    /// FETCH, READ: the segment to read. TRIM: the first segment to keep. For READ, segment 0 makes the index a partition offset.
    /// </summary>
    public SegmentNumber Segment { get; init; }

    /// <summary>FETCH, READ: the entry's index in its segment, from 0.</summary>
    public long Index { get; init; }

    /// <summary>
    /// The partition number, not yet checked against the topic. APPEND also accepts <see cref="AnyPartition"/>. For SAVE, it is instead the
    /// number of a shard of the consumer offsets, or <see cref="AnyPartition"/> to request the cluster metadata.
    /// </summary>
    public int Partition { get; init; }

    /// <summary>READ: the approximate maximum response size in bytes.</summary>
    public int BytesMax { get; init; }

    /// <summary>
    /// For READ, whether the <c>SKIP</c> option is set. If only transaction markers and aborted records remain in the open segment, the
    /// broker then returns a control batch that lets the client advance past them.
    /// </summary>
    public bool SkipsHidden { get; init; }

    /// <summary>
    /// For READ, whether the <c>UNCOMMITTED</c> option is set. The response then includes transaction markers and the records of aborted
    /// and open transactions, like a Kafka Fetch with <c>read_uncommitted</c>.
    /// </summary>
    public bool ReadsUncommitted { get; init; }

    /// <summary>For READ, whether the <c>RETRIES</c> option is set. It is like <c>SKIP</c>, but includes all retried jobs.</summary>
    public bool ReadsRetries { get; init; }

    /// <summary>FETCH, READ: the expected topic id, or <see cref="TopicId.None"/> if omitted.</summary>
    public TopicId TopicId { get; init; }

    /// <summary>
    /// For PUT, the record value: everything after the second space, which is valid UTF-8 and may be empty. For PRODUCE, the concatenated
    /// entries. For APPEND, the record batch, not yet validated.
    /// </summary>
    public ReadOnlySequence<byte> Payload { get; init; }

    /// <summary>PRODUCE: the producer, and the sequence number of the first entry.</summary>
    public ProducerStamp Producer { get; init; }

    /// <summary>
    /// For PRODUCE, the byte length of each entry in <see cref="Payload"/>. There are 1 to 10,000
    /// lengths, which add up to the payload's length. Each entry is valid UTF-8.
    /// </summary>
    public ReadOnlyMemory<int> Lengths { get; init; }

    /// <summary>
    /// The validated, non-empty settings change of a CONFIGURE or DEFAULTS request. Null if the request changes no settings.
    /// </summary>
    public SettingsPatch? Settings { get; init; }

    /// <summary>REMOVE, DRAIN, UNDRAIN: the node, from 1. Not checked against the cluster.</summary>
    public NodeId Node { get; init; }

    /// <summary>For LEVEL, the format level to raise the cluster to. The parser does not check that the nodes support it.</summary>
    public FormatLevel Level { get; init; }

    /// <summary>The arguments of a consumer group command. Otherwise null.</summary>
    public GroupRequest? Group { get; init; }

    /// <summary>The SASL message of an AUTH request. Null for other commands.</summary>
    public LoginRequest? Login { get; init; }

    /// <summary>The change to users and grants in an ACCESS request. Null if the request makes no such change.</summary>
    public AccessPatch? Access { get; init; }

    /// <summary>The argument of RESTORE. Otherwise null.</summary>
    public RestorePatch? Restore { get; init; }

    /// <summary>The argument of one of the <see cref="AdminCommands"/>. Otherwise null.</summary>
    public AdminRequest? Admin { get; init; }

    /// <summary>REMOVE: whether to remove the node without draining it.</summary>
    public bool IsForced { get; init; }

    /// <summary>The error message for an invalid request, without the <c>ERR </c> prefix. Otherwise null.</summary>
    public string? Error { get; init; }

    internal AppendCondition? Condition { get; init; }

    internal static Request Rejected(string error) => new() { Kind = RequestKind.Invalid, Error = error };
}
