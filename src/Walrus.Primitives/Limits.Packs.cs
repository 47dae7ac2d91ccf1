namespace Walrus;

/// <content>Limits for packs (immutable data files), compression and reads.</content>
public static partial class Limits
{
    /// <summary>Bytes between the items of the sparse offset index in a pack (an immutable data file).</summary>
    public const int PackIndexStrideBytes = 64 * 1024;

    /// <summary>Size of each write to a pack file.</summary>
    public const int PackWriteBytes = 1024 * 1024;

    /// <summary>
    /// How many bytes of a pack (an immutable data file) are written between flushes. Otherwise a journal flush could have to wait until
    /// the disk has written the whole pack from its cache.
    /// </summary>
    public const int PackFlushBytes = 16 * PackWriteBytes;

    /// <summary>
    /// Delay between the writes that archive a journal file, while the journal has free space. Avoids I/O bursts that would delay flushes.
    /// </summary>
    public static readonly TimeSpan PackRest = TimeSpan.FromMilliseconds(30);

    /// <summary>
    /// The longest time for which background archiving and file merging pause, to give priority to a journal flush that callers wait for.
    /// </summary>
    public static readonly TimeSpan FlushPriorityMax = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Minimum time that background archiving and file merging run after pausing for a journal flush. Prevents starvation.
    /// </summary>
    public static readonly TimeSpan FlushPriorityBreak = TimeSpan.FromMilliseconds(25);

    /// <summary>
    /// A full journal file is kept as long-term storage, instead of being rewritten in partition order, only if its contiguous
    /// single-partition ranges average at least this many bytes.
    /// </summary>
    public const int KeptStretchBytesMin = 16 * 1024;

    /// <summary>
    /// The lower threshold that replaces <see cref="KeptStretchBytesMin"/> while appends wait for journal space, so that more journal files
    /// are kept instead of being rewritten.
    /// </summary>
    public const int KeptLateStretchBytesMin = 8 * 1024;

    /// <summary>
    /// While appends wait for journal space, a full journal file with up to this many partitions is kept as long-term storage instead of
    /// being rewritten, however fragmented it is.
    /// </summary>
    public const int KeptLatePartitionsMax = 4;

    /// <summary>
    /// Minimum percentage of live data for a full journal file to be kept as long-term storage instead of being rewritten.
    /// </summary>
    public const int KeptLivePercentMin = 50;

    /// <summary>
    /// Minimum average batch size for a full journal file to be kept as long-term storage. With smaller batches, rewriting the file to
    /// merge them is worthwhile.
    /// </summary>
    public const int KeptBatchBytesMin = 512;

    /// <summary>
    /// A full journal file can be kept as long-term storage. While consumers are reading, up to this many bytes of the newest such files
    /// stay in the page cache.
    /// </summary>
    public const int KeptCachedBytes = 256 * 1024 * 1024;

    /// <summary>For this long after any read, recently filled journal files are left in the page cache instead of being evicted.</summary>
    public static readonly TimeSpan KeptCachedAfterRead = TimeSpan.FromSeconds(1);

    /// <summary>Alignment of buffers, positions and lengths for direct I/O.</summary>
    public const int DirectIoBlockBytes = 4096;

    /// <summary>Minimum size of a read from a pack (an immutable data file): twice the interval of its sparse index.</summary>
    public const int PackReadBytesMin = 128 * 1024;

    /// <summary>
    /// Maximum uncompressed size of a record batch formed by joining small batches while writing a compressed data file. Kept small because
    /// every read decompresses a whole batch.
    /// </summary>
    public const int PackJoinedBytesMax = 256 * 1024;

    /// <summary>Maximum size of a record batch formed by joining small batches while writing an uncompressed data file.</summary>
    public const int PackJoinedPlainBytesMax = 64 * 1024;

    /// <summary>Minimum fraction (1/n) that compression must save for a batch to be stored compressed.</summary>
    public const int CompressionSavingMinShare = 10;

    /// <summary>Default zstd compression level.</summary>
    public const int ZstdLevelDefault = 1;

    /// <summary>Default Brotli compression level.</summary>
    public const int BrotliLevelDefault = 1;

    /// <summary>Maximum idle compression or decompression contexts that each pool keeps for reuse.</summary>
    public const int CodecContextsKept = 16;

    /// <summary>Maximum sequential readers tracked for read-ahead.</summary>
    public const int ReadAheadStreams = 256;

    /// <summary>Read-ahead window for sequential pack reads.</summary>
    public const int ReadAheadBytes = 4 * 1024 * 1024;

    /// <summary>
    /// If the kernel's read-ahead setting for the disk is at least this large, the storage engine disables its own read-ahead.
    /// </summary>
    public const long ReadAheadKernelBytes = 1024 * 1024;

    /// <summary>Size of each read-ahead request to the kernel.</summary>
    public const int ReadAheadPieceBytes = 1024 * 1024;

    /// <summary>Default size limit of a batch read.</summary>
    public const int ReadBytesDefault = 1024 * 1024;

    /// <summary>Number of decoded batches cached for single-entry reads.</summary>
    public const int EntryCacheBatches = 32;

    /// <summary>A single-entry read caches the other entries of its batch only if the batch is at most this large.</summary>
    public const int EntryCacheBatchBytesMax = 1024 * 1024;
}
