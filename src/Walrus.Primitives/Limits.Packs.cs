namespace Walrus;

/// <content>Packs and reading: indexes, reads and the cache of decoded entries.</content>
public static partial class Limits
{
    /// <summary>Bytes between entries of a pack's sparse index.</summary>
    public const int PackIndexStrideBytes = 64 * 1024;

    /// <summary>Size of each write to a pack file.</summary>
    public const int PackWriteBytes = 1024 * 1024;

    /// <summary>
    /// Bytes between flushes while writing a pack. Keeps journal flushes from waiting for a whole pack in the disk cache.
    /// </summary>
    public const int PackFlushBytes = 16 * PackWriteBytes;

    /// <summary>Delay between pack writes while the journal has free space. Avoids I/O bursts that would delay flushes.</summary>
    public static readonly TimeSpan PackRest = TimeSpan.FromMilliseconds(30);

    /// <summary>The longest that packing and merging pause for one awaited flush of the journal.</summary>
    public static readonly TimeSpan FlushPriorityMax = TimeSpan.FromMilliseconds(100);

    /// <summary>Minimum time that packing and merging run after yielding to a flush. Prevents starvation.</summary>
    public static readonly TimeSpan FlushPriorityBreak = TimeSpan.FromMilliseconds(25);

    /// <summary>Minimum average contiguous bytes per partition for a journal file to be retained instead of rewritten as a pack.</summary>
    public const int KeptStretchBytesMin = 16 * 1024;

    /// <summary>Replaces <see cref="KeptStretchBytesMin"/> while appends are blocked on journal space.</summary>
    public const int KeptLateStretchBytesMin = 8 * 1024;

    /// <summary>
    /// While appends are blocked, a journal file with up to this many partitions is retained regardless of fragmentation.
    /// </summary>
    public const int KeptLatePartitionsMax = 4;

    /// <summary>Minimum percentage of live data for a journal file to be retained.</summary>
    public const int KeptLivePercentMin = 50;

    /// <summary>Minimum average batch size for a journal file to be retained. Smaller batches are worth merging.</summary>
    public const int KeptBatchBytesMin = 512;

    /// <summary>Bytes of recently retained journal files left in the page cache while readers are active.</summary>
    public const int KeptCachedBytes = 256 * 1024 * 1024;

    /// <summary>How long readers count as active after a read. See <see cref="KeptCachedBytes"/>.</summary>
    public static readonly TimeSpan KeptCachedAfterRead = TimeSpan.FromSeconds(1);

    /// <summary>Alignment of buffers, positions and lengths for direct I/O.</summary>
    public const int DirectIoBlockBytes = 4096;

    /// <summary>Minimum read size for a pack: twice the index interval.</summary>
    public const int PackReadBytesMin = 128 * 1024;

    /// <summary>Maximum size of a merged batch before compression. Every read decompresses a whole batch.</summary>
    public const int PackJoinedBytesMax = 256 * 1024;

    /// <summary>Maximum size of a merged batch in an uncompressed pack.</summary>
    public const int PackJoinedPlainBytesMax = 64 * 1024;

    /// <summary>Minimum fraction (1/n) that compression must save for a batch to be stored compressed.</summary>
    public const int CompressionSavingMinShare = 10;

    /// <summary>Default zstd compression level.</summary>
    public const int ZstdLevelDefault = 1;

    /// <summary>Default Brotli compression level.</summary>
    public const int BrotliLevelDefault = 1;

    /// <summary>Capacity of each codec context pool.</summary>
    public const int CodecContextsKept = 16;

    /// <summary>Maximum sequential readers tracked for read-ahead.</summary>
    public const int ReadAheadStreams = 256;

    /// <summary>Read-ahead window for sequential pack reads.</summary>
    public const int ReadAheadBytes = 4 * 1024 * 1024;

    /// <summary>Kernel read-ahead size at which the engine disables its own read-ahead.</summary>
    public const long ReadAheadKernelBytes = 1024 * 1024;

    /// <summary>Size of each read-ahead request to the kernel.</summary>
    public const int ReadAheadPieceBytes = 1024 * 1024;

    /// <summary>Default size limit of a batch read.</summary>
    public const int ReadBytesDefault = 1024 * 1024;

    /// <summary>Number of decoded batches cached for single-entry reads.</summary>
    public const int EntryCacheBatches = 32;

    /// <summary>Largest read whose decoded entries are cached.</summary>
    public const int EntryCacheBatchBytesMax = 1024 * 1024;
}
