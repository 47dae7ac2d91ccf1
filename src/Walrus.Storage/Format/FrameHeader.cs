namespace Walrus.Storage.Format;

/// <summary>The journal record type. These values are persisted and must not change.</summary>
internal enum RecordKind : byte
{
    /// <summary>A batch of entries of one partition.</summary>
    Batch = 1,

    /// <summary>A topic was created. The body is a <see cref="TopicCreatedBody"/>.</summary>
    TopicCreated = 2,

    /// <summary>A cursor (a stored consumer position) moved. The body is a <see cref="CursorMovedBody"/>.</summary>
    CursorMoved = 3,

    /// <summary>A segment's end offset became final. The body is a <see cref="SegmentSealedBody"/>.</summary>
    SegmentSealed = 4,

    /// <summary>A journal file was archived as a pack (an immutable data file). The body is a <see cref="PackPublishedBody"/>.</summary>
    PackPublished = 5,

    /// <summary>One chunk of the metadata checkpoint at the start of each journal file.</summary>
    CheckpointPart = 6,

    /// <summary>
    /// A record without a body, written only to store how far the journal has been flushed (<see cref="FrameHeader.FlushedTo"/>).
    /// </summary>
    FlushMark = 7,

    /// <summary>Marks a clean shutdown of the store. The record has no body.</summary>
    Closed = 8,

    /// <summary>A topic was deleted. The body is a <see cref="TopicDeletedBody"/>.</summary>
    TopicDeleted = 9,

    /// <summary>A partition's log start offset advanced. The body is a <see cref="TrimmedBody"/>.</summary>
    Trimmed = 10,

    /// <summary>A topic's retention policy changed. The body is a <see cref="TopicConfiguredBody"/>.</summary>
    TopicConfigured = 11,

    /// <summary>Packs (immutable data files) were merged or deleted. The body is a <see cref="PacksReplacedBody"/>.</summary>
    PacksReplaced = 12,

    /// <summary>One of the store's key-value pairs was set or removed. The body is a <see cref="ValueSetBody"/>.</summary>
    ValueSet = 13,

    /// <summary>A partition was truncated to a lower end offset. The body is a <see cref="TruncatedBody"/>.</summary>
    Cut = 14,

    /// <summary>A cursor (a stored consumer position) was deleted. The body is a <see cref="CursorDeletedBody"/>.</summary>
    CursorDeleted = 15,

    /// <summary>Records when a partition's entries were appended, for retention. The body is an <see cref="AppendTimeBody"/>.</summary>
    Stored = 16,
}

internal enum FrameCheck
{
    /// <summary>
    /// The record's frame checksum is valid, and it carries the expected generation (the journal file's sequence number).
    /// </summary>
    Good,

    /// <summary>The bytes where a record would begin are zero, so no record was written there.</summary>
    Empty,

    /// <summary>The input ends before the record does.</summary>
    Truncated,

    /// <summary>The record's length is below the minimum for its type, or above the caller's limit.</summary>
    BadLength,

    /// <summary>The record type is unknown to this release.</summary>
    BadKind,

    /// <summary>
    /// The record carries another generation (journal file sequence number). It is usually stale data in a recycled file.
    /// </summary>
    WrongGeneration,

    /// <summary>The frame checksum does not match.</summary>
    BadCrc,

    /// <summary>A reserved bit in the record header is not zero.</summary>
    BadReserved,
}

/// <summary>
/// The validated header (frame) of a journal record. <paramref name="Length"/> includes the header but not padding.
/// <paramref name="FlushedTo"/> is the position up to which the journal had been flushed when the record was written.
/// </summary>
internal readonly record struct FrameHeader(
    int Length, RecordKind Kind, PartitionId Partition, Generation Generation, JournalPosition FlushedTo)
{
    public int BodyBytes => Length - RecordFrame.Bytes;

    /// <summary>The record's size including padding, which is the distance to the next record.</summary>
    public int PaddedBytes => RecordFrame.PaddedBytes(Length);
}
