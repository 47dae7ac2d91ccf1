using Walrus.Storage.Format;

namespace Walrus.Storage;

/// <summary>
/// An engine event, as returned by <see cref="LogEngine.WatchAsync"/>. Individual appends and reads raise no events; metrics count them
/// instead. Later versions add event types, so ignore types that you do not know.
/// </summary>
public closed record EngineEvent
{
    private protected EngineEvent()
    {
    }

    /// <summary>The time of the event, according to the engine's clock.</summary>
    public DateTimeOffset Time { get; internal set; }

    /// <summary>The engine was opened. Every subscriber receives this event first, however late it subscribes.</summary>
    /// <param name="Recovery">The result of recovery.</param>
    public sealed record Opened(RecoveryReport Recovery) : EngineEvent;

    /// <summary>Recovery truncated a torn write that was never acknowledged as durable. Follows <see cref="Opened"/>.</summary>
    /// <param name="Path">The journal file.</param>
    /// <param name="Position">The byte position of the truncation.</param>
    /// <param name="Bytes">The number of bytes removed.</param>
    public sealed record TailCut(string Path, long Position, long Bytes) : EngineEvent;

    /// <summary>A topic was created. The topic is durable once the call that created it has completed.</summary>
    /// <param name="Topic">The topic name.</param>
    /// <param name="Partitions">The partition count.</param>
    public sealed record TopicCreated(TopicName Topic, int Partitions) : EngineEvent;

    /// <summary>The active journal file was full, so the engine switched to the next file.</summary>
    /// <param name="Generation">The new file's sequence number. It increases each time the journal starts or reuses a file.</param>
    /// <param name="Path">The path of the new active journal file.</param>
    public sealed record JournalRolled(long Generation, string Path) : EngineEvent;

    /// <summary>A journal flush succeeded.</summary>
    /// <param name="Bytes">The number of bytes of entries that this flush made durable.</param>
    /// <param name="Duration">The flush duration.</param>
    public sealed record Flushed(long Bytes, TimeSpan Duration) : EngineEvent;

    /// <summary>A full journal file was archived as a pack (an immutable data file).</summary>
    /// <param name="Pack">The pack number.</param>
    /// <param name="Generation">The sequence number of the journal file that was archived.</param>
    /// <param name="Bytes">The pack size.</param>
    public sealed record PackPublished(long Pack, long Generation, long Bytes) : EngineEvent;

    /// <summary>An obsolete journal file was recycled or deleted.</summary>
    /// <param name="Generation">The sequence number that the journal file had in its last use.</param>
    /// <param name="Path">The path of the journal file.</param>
    public sealed record JournalFileReclaimed(long Generation, string Path) : EngineEvent;

    /// <summary>A segment was sealed and the next one opened.</summary>
    /// <param name="Topic">The topic name.</param>
    /// <param name="Partition">The partition number.</param>
    /// <param name="Segment">The number of the sealed segment.</param>
    /// <param name="End">The segment's final end offset (exclusive).</param>
    public sealed record SegmentSealed(TopicName Topic, int Partition, SegmentNumber Segment, Offset End) : EngineEvent;

    /// <summary>
    /// A partition's oldest entries were deleted, explicitly or by retention. The log start offset has advanced permanently.
    /// </summary>
    /// <param name="Topic">The topic name.</param>
    /// <param name="Partition">The partition number.</param>
    /// <param name="Start">The first offset that can be read.</param>
    public sealed record Trimmed(TopicName Topic, int Partition, Offset Start) : EngineEvent;

    /// <summary>A partition was truncated: new entries reuse the offsets of the removed ones.</summary>
    /// <param name="Topic">The topic name.</param>
    /// <param name="Partition">The partition number.</param>
    /// <param name="End">The new log end offset. Entries at or after it were removed.</param>
    /// <param name="Entries">The number of entries removed.</param>
    public sealed record Cut(TopicName Topic, int Partition, Offset End, long Entries) : EngineEvent;

    /// <summary>A topic was deleted.</summary>
    /// <param name="Topic">The topic name, which can be reused.</param>
    public sealed record TopicDeleted(TopicName Topic) : EngineEvent;

    /// <summary>Packs (immutable data files) were merged or deleted.</summary>
    /// <param name="Packs">The number of packs removed.</param>
    /// <param name="BytesBefore">The total size of the removed packs.</param>
    /// <param name="BytesAfter">The size of the merged pack, or 0 if the packs were only deleted.</param>
    public sealed record PacksReplaced(int Packs, long BytesBefore, long BytesAfter) : EngineEvent;

    /// <summary>
    /// The disk has no space for the next journal file or pack (an immutable data file). Appends that need the space fail. The engine
    /// raises this event again each time a retry fails.
    /// </summary>
    /// <param name="Cause">The error.</param>
    public sealed record RoomLacking(StorageException Cause) : EngineEvent;

    /// <summary>A write or flush failed. The engine rejects all writes until it is reopened.</summary>
    /// <param name="Cause">The first error.</param>
    public sealed record Failed(StorageException Cause) : EngineEvent;

    /// <summary>The engine was closed. Every subscriber receives this event last.</summary>
    public sealed record Closed : EngineEvent;

    /// <summary>
    /// The subscriber fell behind, so its oldest queued events were dropped. This event is delivered at about the point in the stream where
    /// those events are missing.
    /// </summary>
    /// <param name="Count">The number of events dropped.</param>
    public sealed record EventsDropped(long Count) : EngineEvent;
}
