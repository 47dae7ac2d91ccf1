namespace Walrus;

/// <content>Retries without duplicates: producers, and what is remembered of them.</content>
public static partial class Limits
{
    /// <summary>
    /// Runs of a producer's entries that a partition remembers: a client has at most <see cref="ProducerBatchesInFlightMax"/> batches on their way, and as many
    /// again may be cut off at a failover. A run is one batch or more.
    /// </summary>
    public const int ProducerRunsKept = 2 * ProducerBatchesInFlightMax;

    /// <summary>Batches of one producer that may be on their way to one partition: what KIP-98 remembers.</summary>
    public const int ProducerBatchesInFlightMax = 5;

    /// <summary>
    /// Producers that one partition remembers: 300 to 600 bytes of memory each. Beyond them the one that has been silent longest is forgotten.
    /// </summary>
    public const int ProducersPerPartitionMax = 100_000;

    /// <summary>
    /// Producers that one partition remembers however long they are silent; also all that the formats of level 0 take from one segment to the next.
    /// </summary>
    public const int ProducersKeptSilentMax = 1_024;

    /// <summary>Entries of one run: far below half of the sequence numbers, so that old and new cannot be mixed up.</summary>
    public const int ProducerRunEntriesMax = 1 << 28;

    /// <summary>Entries of one batch of a producer: with a megabyte a frame, more would be below a hundred bytes each.</summary>
    public const int ProducerBatchEntriesMax = 10_000;

    /// <summary>Producer ids that a node takes from the cluster at once: a commit for each thousand clients.</summary>
    public const int ProducerIdBlock = 1_000;

    /// <summary>
    /// Bytes of the state of a partition's producers, as it goes to other nodes and to the disk: one message with room for what is said before it. 100,000
    /// producers come to some 2 MB, and with all their runs to less than 10 MB.
    /// </summary>
    public const int ProducerStateBytesMax = PeerFrameBytesMax - 1024;

    /// <summary>Bytes of one record of that state on disk: what a journal writes in one go beside its other work.</summary>
    public const int ProducerPieceBytes = 256 * 1024;

    /// <summary>Bytes of one read while a copy's producers are looked for after a restart.</summary>
    public const int ProducerScanReadBytes = 1024 * 1024;

    /// <summary>Entries that wait in a client's producer, in bytes; beyond it the caller waits.</summary>
    public const int ClientProducerBytesWaitingMax = 32 * 1024 * 1024;

    /// <summary>Servers that a client's producer may know.</summary>
    public const int ClientServersMax = 64;

    /// <summary>
    /// How long a producer that is silent is remembered, while there are no more than <see cref="ProducersPerPartitionMax"/>. Clients give up retrying long
    /// before (<see cref="ProducerDeliveryMax"/>).
    /// </summary>
    public static readonly TimeSpan ProducerIdleMin = TimeSpan.FromMinutes(15);

    /// <summary>The longest delivery timeout of a client: what is not known by then must still be remembered.</summary>
    public static readonly TimeSpan ProducerDeliveryMax = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long the first question about producers is waited for. A node that is slow is asked again, and each time waited for as much longer, up to
    /// <see cref="ProducerAsksGrowing"/> times.
    /// </summary>
    public static readonly TimeSpan ProducerAskPatience = TimeSpan.FromSeconds(1);

    /// <summary>See <see cref="ProducerAskPatience"/>: ten seconds are enough for the largest state on a slow network.</summary>
    public const int ProducerAsksGrowing = 10;

    /// <summary>How long one proposal to mark a segment is waited for; the next one finds it marked or marks it.</summary>
    public static readonly TimeSpan ProducerMarkMax = TimeSpan.FromSeconds(10);

    /// <summary>The pause before nodes are asked again.</summary>
    public static readonly TimeSpan ProducerAskPause = TimeSpan.FromMilliseconds(50);
}
