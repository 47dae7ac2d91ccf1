using System.Collections.Immutable;
using Walrus.Kafka.Coordination;

namespace Walrus.Kafka.Transactions;

/// <summary>The state of a transactional ID. The names are reported to Kafka clients.</summary>
public enum TransactionPhase
{
    /// <summary>The producer has not started a transaction since it was initialized.</summary>
    Empty = 0,

    /// <summary>A transaction is open.</summary>
    Ongoing = 1,

    /// <summary>The commit is decided, and its markers are being written.</summary>
    PrepareCommit = 2,

    /// <summary>The abort is decided, and its markers are being written.</summary>
    PrepareAbort = 3,

    /// <summary>The last transaction is committed.</summary>
    CompleteCommit = 4,

    /// <summary>The last transaction is aborted.</summary>
    CompleteAbort = 5,
}

/// <summary>A partition or a consumer group that takes part in a transaction. <c>Group</c> is null for a partition.</summary>
public readonly record struct Participant(TopicId Topic, int Partition, string? Group = null)
{
    /// <summary>
    /// The empty set, from which participant sets are built. It is a sorted set, so that markers are sent in a reproducible order.
    /// </summary>
    public static ImmutableSortedSet<Participant> None { get; } = ImmutableSortedSet.Create<Participant>(Comparer<Participant>.Create(
        static (left, right) => string.CompareOrdinal(left.Group, right.Group) is var order and not 0
            ? order
            : (left.Topic, left.Partition).CompareTo((right.Topic, right.Partition))));

    /// <summary>Creates the participant for a group's offsets.</summary>
    public static Participant OfGroup(string group) => new(TopicId.None, 0, group);

    /// <summary>Decodes a participant.</summary>
    public static Participant Read(ref KafkaReader from) =>
        from.NullableText() is { } group ? OfGroup(group) : new Participant(new TopicId(from.Int64()), from.Int32());

    /// <summary>Encodes a participant.</summary>
    public static void Write(KafkaWriter to, Participant participant)
    {
        to.Text(participant.Group);
        if (participant.Group is null)
        {
            to.Int64(participant.Topic.Value);
            to.Int32(participant.Partition);
        }
    }
}

/// <summary>A record of the transaction log. Later records supersede earlier ones.</summary>
public closed record TransactionRecord(string Id) : ICoordinatorRecord
{
    /// <inheritdoc/>
    public byte[] Encode() => TransactionRecordCodec.Encode(this);
}

/// <summary>The whole state of a transactional ID. <c>Producer</c> is the ID and epoch that requests must have.</summary>
public sealed record TransactionState(string Id, ProducerIdentity Producer, TimeSpan Timeout) : TransactionRecord(Id)
{
    /// <summary>
    /// The producer ID and epoch before the last epoch bump. A retried request from the same producer instance still carries them.
    /// </summary>
    public ProducerIdentity Previous { get; init; } = ProducerIdentity.None;

    /// <summary>The producer ID and epoch to write in the transaction's commit or abort markers.</summary>
    public ProducerIdentity Marker { get; init; } = ProducerIdentity.None;

    /// <summary>The state of the last transaction.</summary>
    public TransactionPhase Phase { get; init; }

    /// <summary>The serial number of this transactional ID's latest transaction. The first transaction is number 1.</summary>
    public long Number { get; init; }

    /// <summary>The start of the last transaction in Unix milliseconds, or -1.</summary>
    public long StartTime { get; init; } = -1;

    /// <summary>The partitions and groups in the transaction. Empty once the transaction is complete.</summary>
    public ImmutableSortedSet<Participant> Participants { get; init; } = Participant.None;

    /// <summary>True while the markers are being written.</summary>
    public bool IsEnding => Phase is TransactionPhase.PrepareCommit or TransactionPhase.PrepareAbort;

    /// <summary>True from the start of a transaction until all its markers are committed.</summary>
    public bool IsUnfinished => Phase == TransactionPhase.Ongoing || IsEnding;

    /// <summary>True if the last transaction's outcome is commit, false if it is abort, and null if it is not decided.</summary>
    public bool? IsCommitted => Phase switch
    {
        TransactionPhase.PrepareCommit or TransactionPhase.CompleteCommit => true,
        TransactionPhase.PrepareAbort or TransactionPhase.CompleteAbort => false,
        _ => null,
    };
}

/// <summary>Adds participants to an ongoing transaction.</summary>
public sealed record ParticipantsAdded(string Id, IReadOnlyList<Participant> Participants) : TransactionRecord(Id);

/// <summary>Records the expiry of a transactional ID.</summary>
public sealed record TransactionalIdExpired(string Id) : TransactionRecord(Id);

/// <summary>Records that time has passed for all IDs since the previous record of this kind, or since the snapshot.</summary>
public sealed record TransactionTimePassed(TimeSpan Elapsed) : TransactionRecord("");
