namespace Walrus;

/// <content>Packs and reading: indexes, reads and the cache of decoded entries.</content>
public static partial class Limits
{
    /// <summary>Bytes of a pack's run between two items of its sparse index: about what one read from a disk brings in anyway.</summary>
    public const int PackIndexStrideBytes = 64 * 1024;

    /// <summary>Bytes that a pack is written in: sequential writes of this size reach the disk's full rate (measured).</summary>
    public const int PackWriteBytes = 1024 * 1024;

    /// <summary>A pack is flushed after every so many bytes. A disk empties its whole cache for a flush, so the journal's would otherwise wait for a whole pack.</summary>
    public const int PackFlushBytes = 16 * PackWriteBytes;

    /// <summary>
    /// Pause between two such pieces while the journal has room: a default journal file is packed in two seconds then, and not in a burst behind which flushes
    /// wait.
    /// </summary>
    public static readonly TimeSpan PackRest = TimeSpan.FromMilliseconds(30);

    /// <summary>The longest that packing and merging pause for one awaited flush of the journal.</summary>
    public static readonly TimeSpan FlushPriorityMax = TimeSpan.FromMilliseconds(100);

    /// <summary>They go on for so long after such a pause, so that flushes without a break cannot stop them.</summary>
    public static readonly TimeSpan FlushPriorityBreak = TimeSpan.FromMilliseconds(25);

    /// <summary>
    /// Mean bytes of a partition's stretches in a journal file from which on the file is kept as it is. Measured: one partition is then read from the disk
    /// about three quarters as fast as from a pack.
    /// </summary>
    public const int KeptStretchBytesMin = 16 * 1024;

    /// <summary>The same while appends wait for a file of the ring. Shorter stretches are read less than half as fast, so they are worth a merge.</summary>
    public const int KeptLateStretchBytesMin = 8 * 1024;

    /// <summary>
    /// Partitions in such a file up to which, while appends wait, their batches may take turns one by one: a reader of one of them still uses a quarter of
    /// each page that it reads.
    /// </summary>
    public const int KeptLatePartitionsMax = 4;

    /// <summary>Percent of such a file that its live entries take at least: the room of the rest is lost as long as it is kept.</summary>
    public const int KeptLivePercentMin = 50;

    /// <summary>
    /// Mean bytes of a batch in such a file: below that, what frames it is a fifth of what is stored, and joining batches is worth a second write.
    /// </summary>
    public const int KeptBatchBytesMin = 512;

    /// <summary>Bytes of the newest kept journal files that stay in the page cache while entries are being read.</summary>
    public const int KeptCachedBytes = 256 * 1024 * 1024;

    /// <summary>For so long after a read they stay. A reader that pauses longer behind a fast writer is more than those bytes behind anyway.</summary>
    public static readonly TimeSpan KeptCachedAfterRead = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Bytes to which address, position and length of a write past the page cache are multiples: the largest logical block of common disks.
    /// </summary>
    public const int DirectIoBlockBytes = 4096;

    /// <summary>Bytes read from a pack at least: twice the distance between two items of a run's sparse index.</summary>
    public const int PackReadBytesMin = 128 * 1024;

    /// <summary>
    /// Bytes of small batches that are joined into one before they are compressed: measured, more gains little and each read inflates a whole batch.
    /// </summary>
    public const int PackJoinedBytesMax = 256 * 1024;

    /// <summary>Bytes of small batches that are joined into one where packs are not compressed: it fits into the smallest read from a pack.</summary>
    public const int PackJoinedPlainBytesMax = 64 * 1024;

    /// <summary>A batch is stored compressed when that saves at least one part in this many of it; below that, reading it is not worth the work.</summary>
    public const int CompressionSavingMinShare = 10;

    /// <summary>zstd's effort unless asked otherwise.</summary>
    public const int ZstdLevelDefault = 1;

    /// <summary>Brotli's effort unless asked otherwise.</summary>
    public const int BrotliLevelDefault = 1;

    /// <summary>Contexts of a compression library kept for reuse by one engine, each up to some hundred KiB: as many as threads that read at once.</summary>
    public const int CodecContextsKept = 16;

    /// <summary>Sequential readers of packs that read-ahead remembers: more than disks serve at a time.</summary>
    public const int ReadAheadStreams = 256;

    /// <summary>Bytes that are asked for ahead of a sequential reader of packs: measured, more gains nothing on the disk here.</summary>
    public const int ReadAheadBytes = 4 * 1024 * 1024;

    /// <summary>
    /// A kernel that reads so far ahead by itself is not helped: measured, at 8 MiB its own read-ahead costs half as much processor time as ours;
    /// without it, ours reads a cold pack about one and a half times as fast. Most disks are set up with 128 KiB.
    /// </summary>
    public const long ReadAheadKernelBytes = 1024 * 1024;

    /// <summary>Bytes of one request to the kernel to read ahead: within what it takes at once on most disks (bdi read_ahead_kb, max_sectors_kb).</summary>
    public const int ReadAheadPieceBytes = 1024 * 1024;

    /// <summary>Bytes that a batch read takes when the caller names no budget.</summary>
    public const int ReadBytesDefault = 1024 * 1024;

    /// <summary>Batches of which the decoded entries are kept for readers that take one entry at a time.</summary>
    public const int EntryCacheBatches = 32;

    /// <summary>Bytes of a read whose entries the cache keeps; entries of larger ones are decoded again.</summary>
    public const int EntryCacheBatchBytesMax = 1024 * 1024;
}
