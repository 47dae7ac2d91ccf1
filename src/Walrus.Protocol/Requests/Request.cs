using System.Buffers;

namespace Walrus.Protocol;

/// <summary>A parsed request or a parse error. The payload is a slice of the frame and is valid only as long as that memory.</summary>
public readonly struct Request
{
    /// <summary>The <see cref="Partition"/> of an APPEND whose broker chooses.</summary>
    public const int AnyPartition = -1;

    /// <summary>Which command; <see cref="RequestKind.Invalid"/> when only <see cref="Error"/> is to be read.</summary>
    public RequestKind Kind { get; init; }

    /// <summary>The topic, or <c>default</c> if the request has none. Only TRIM accepts an internal topic.</summary>
    public TopicName Topic { get; init; }

    /// <summary>REGISTER: 1 to <see cref="Limits.TopicPartitionsMax"/>; 1 when the client omitted it.</summary>
    public int Partitions { get; init; }

    /// <summary>
    /// FETCH, READ: the segment to read. TRIM: the first segment to keep. For READ, segment 0 makes the index a partition offset.
    /// </summary>
    public SegmentNumber Segment { get; init; }

    /// <summary>FETCH, READ: the entry's index in its segment, from 0.</summary>
    public long Index { get; init; }

    /// <summary>
    /// The partition, not yet checked against the topic. APPEND also accepts <see cref="AnyPartition"/>. For SAVE, the offset shard, or
    /// <see cref="AnyPartition"/> for cluster metadata.
    /// </summary>
    public int Partition { get; init; }

    /// <summary>READ: the approximate maximum response size in bytes.</summary>
    public int BytesMax { get; init; }

    /// <summary>FETCH, READ: the expected topic id, or <see cref="TopicId.None"/> if omitted.</summary>
    public TopicId TopicId { get; init; }

    /// <summary>
    /// PUT: everything after the second space, byte for byte; may be empty. Valid UTF-8, as the whole frame is. APPEND: the batch, not yet
    /// validated.
    /// </summary>
    public ReadOnlySequence<byte> Payload { get; init; }

    /// <summary>PRODUCE: the producer, and the sequence number of the first entry.</summary>
    public ProducerStamp Producer { get; init; }

    /// <summary>
    /// PRODUCE: bytes of each entry in <see cref="Payload"/>, 1 to <see cref="Limits.ProducerBatchEntriesMax"/> of them, together as long
    /// as that; each entry is UTF-8 by itself.
    /// </summary>
    public ReadOnlyMemory<int> Lengths { get; init; }

    /// <summary>CONFIGURE and DEFAULTS with an argument: the change, checked and not empty. Null for all others.</summary>
    public SettingsPatch? Settings { get; init; }

    /// <summary>REMOVE, DRAIN, UNDRAIN: the node, from 1. Not checked against the cluster.</summary>
    public NodeId Node { get; init; }

    /// <summary>LEVEL: what the cluster is to be raised to. Not checked against the cluster.</summary>
    public FormatLevel Level { get; init; }

    /// <summary>The arguments of a consumer group command. Otherwise null.</summary>
    public GroupRequest? Group { get; init; }

    /// <summary>AUTH: the message. Null for all others.</summary>
    public LoginRequest? Login { get; init; }

    /// <summary>ACCESS with an argument: the change. Null for all others.</summary>
    public AccessPatch? Access { get; init; }

    /// <summary>The argument of RESTORE. Otherwise null.</summary>
    public RestorePatch? Restore { get; init; }

    /// <summary>REMOVE: whether to remove the node without draining it.</summary>
    public bool IsForced { get; init; }

    /// <summary>The error message for an invalid request, without the <c>ERR </c> prefix. Otherwise null.</summary>
    public string? Error { get; init; }

    internal static Request Refused(string error) => new() { Kind = RequestKind.Invalid, Error = error };
}
