using System.Buffers;

namespace Walrus.Protocol;

/// <summary>
/// One parsed command, or the error to answer. The payload is a slice of the frame it was parsed from and lives as long as that
/// memory; everything else is owned.
/// </summary>
public readonly struct Request
{
    /// <summary>The <see cref="Partition"/> of an APPEND whose broker chooses.</summary>
    public const int AnyPartition = -1;

    /// <summary>Which command; <see cref="RequestKind.Invalid"/> when only <see cref="Error"/> is to be read.</summary>
    public RequestKind Kind { get; init; }

    /// <summary>The topic, internal for TRIM only; <c>default</c> for commands without one and for invalid requests.</summary>
    public TopicName Topic { get; init; }

    /// <summary>REGISTER: 1 to <see cref="Limits.TopicPartitionsMax"/>; 1 when the client did not say.</summary>
    public int Partitions { get; init; }

    /// <summary>
    /// FETCH, READ: the segment asked for; TRIM: the first that stays. 0 or more (0 names none: segments count from 1). With 0 the index of READ is an offset
    /// of the partition.
    /// </summary>
    public SegmentNumber Segment { get; init; }

    /// <summary>FETCH, READ: the entry's place in its segment, from 0.</summary>
    public long Index { get; init; }

    /// <summary>
    /// SAVE: which part of the positions, or <see cref="AnyPartition"/> for the cluster. FETCH, TRIM: the partition, from 0; 0 when the client did not say.
    /// PRODUCE, READ: the partition. APPEND: the partition, or <see cref="AnyPartition"/>. Not checked against the topic.
    /// </summary>
    public int Partition { get; init; }

    /// <summary>READ: how many bytes of batches are wanted, about; 1 or more.</summary>
    public int BytesMax { get; init; }

    /// <summary>
    /// FETCH, READ: the topic's id, as STATE tells it, for an entry of this one only; <see cref="TopicId.None"/> when the client did not say.
    /// </summary>
    public TopicId TopicId { get; init; }

    /// <summary>
    /// PUT: everything after the second space, byte for byte; may be empty. Valid UTF-8, as the whole frame is. APPEND: the batch, not yet validated.
    /// </summary>
    public ReadOnlySequence<byte> Payload { get; init; }

    /// <summary>PRODUCE: the producer, and the sequence number of the first entry.</summary>
    public ProducerStamp Producer { get; init; }

    /// <summary>
    /// PRODUCE: bytes of each entry in <see cref="Payload"/>, 1 to <see cref="Limits.ProducerBatchEntriesMax"/> of them, together as long as that; each entry
    /// is UTF-8 by itself.
    /// </summary>
    public ReadOnlyMemory<int> Lengths { get; init; }

    /// <summary>CONFIGURE and DEFAULTS with an argument: the change, checked and not empty. Null for all others.</summary>
    public SettingsPatch? Settings { get; init; }

    /// <summary>REMOVE, DRAIN, UNDRAIN: the node, from 1. Not checked against the cluster.</summary>
    public NodeId Node { get; init; }

    /// <summary>LEVEL: what the cluster is to be raised to. Not checked against the cluster.</summary>
    public FormatLevel Level { get; init; }

    /// <summary>TAKE to FORGET: what they say of a consumer group. Null for all others.</summary>
    public GroupRequest? Group { get; init; }

    /// <summary>AUTH: the message. Null for all others.</summary>
    public LoginRequest? Login { get; init; }

    /// <summary>ACCESS with an argument: the change. Null for all others.</summary>
    public AccessPatch? Access { get; init; }

    /// <summary>RESTORE: what to make. Null for all others.</summary>
    public RestorePatch? Restore { get; init; }

    /// <summary>REMOVE: true for <c>force</c>, which does not wait for what is on the node.</summary>
    public bool IsForced { get; init; }

    /// <summary>Invalid requests: what to answer, without the <c>ERR </c> before it. Null for all others.</summary>
    public string? Error { get; init; }

    internal static Request Refused(string error) => new() { Kind = RequestKind.Invalid, Error = error };
}
