namespace Walrus.Cluster;

/// <summary>How far a segment's life is. Goes one way only.</summary>
public enum SegmentStatus
{
    /// <summary>Its leader appends.</summary>
    Open = 0,

    /// <summary>A coordinator is finding out where it ends; appends are refused.</summary>
    Sealing = 1,

    /// <summary>Its length is fixed for ever.</summary>
    Sealed = 2,
}

/// <summary>A segment: one leader life writes it, one set of replicas holds it while it is written.</summary>
public sealed record SegmentMetadata
{
    /// <summary>Its place in the chain.</summary>
    public required SegmentNumber Number { get; init; }

    /// <summary>Its own id, whatever its place; none at the first level.</summary>
    public SegmentSerial Serial { get; init; }

    /// <summary>Its leader's, as Kafka's clients see it.</summary>
    public required LeaderEpoch LeaderEpoch { get; init; }

    /// <summary>The epoch in which it is written, being sealed, or was sealed: the highest that this segment has had.</summary>
    public required SegmentEpoch Epoch { get; init; }

    /// <summary>Its only writer. Never changes.</summary>
    public required NodeLife Leader { get; init; }

    /// <summary>Where it lies: the nodes that hold it. Fixed until it is sealed; the seal may add a spare, and then repair may change it.</summary>
    public required ReplicaSet Replicas { get; init; }

    /// <summary>Open, sealing or sealed.</summary>
    public SegmentStatus Status { get; init; }

    /// <summary>The offset of its first entry.</summary>
    public required Offset Base { get; init; }

    /// <summary>How many offsets it spans, once sealed; 0 before. Its last one has an entry.</summary>
    public long SealedLength { get; init; }

    /// <summary>Offsets among these that have no entry, and never will.</summary>
    public long Holes { get; init; }

    /// <summary>What else is known of its content, once sealed.</summary>
    public SegmentFacts Facts { get; init; }

    /// <summary>The coordinator of the seal while sealing; otherwise none.</summary>
    public NodeLife Coordinator { get; init; }

    /// <summary>
    /// Whether it may hold entries of producers whose retries are recognised: its leader says so before it takes the first. Never taken back.
    /// </summary>
    public bool IsSequenced { get; init; }

    /// <summary>True once the length is fixed.</summary>
    public bool IsSealed => Status == SegmentStatus.Sealed;

    /// <summary>The offset after its last entry, or null while that is not fixed.</summary>
    public Offset? SealedEnd => IsSealed ? Base + SealedLength : null;

    /// <summary>How many entries it holds, once sealed; 0 before.</summary>
    public long SealedEntries => SealedLength - Holes;
}

/// <summary>Leader and replicas of a new segment. The leader is one of the replicas.</summary>
public sealed record SegmentAssignment(NodeLife Leader, ReplicaSet Replicas);
