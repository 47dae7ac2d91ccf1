namespace Walrus;

/// <content>Limits for the journal, the write-ahead log that all topics of a node share.</content>
public static partial class Limits
{
    /// <summary>Default journal file size.</summary>
    public const long JournalFileBytesDefault = 64L * 1024 * 1024;

    /// <summary>Minimum journal file size. A file must fit its header, a metadata checkpoint and one batch.</summary>
    public const long JournalFileBytesMin = 64L * 1024;

    /// <summary>Maximum journal file size. Byte positions in a journal file must fit in 31 bits.</summary>
    public const long JournalFileBytesMax = 1024L * 1024 * 1024;

    /// <summary>Default number of journal files (256 MiB in total).</summary>
    public const int JournalFilesDefault = 4;

    /// <summary>Minimum number of journal files: one is written while another is archived.</summary>
    public const int JournalFilesMin = 2;

    /// <summary>Maximum number of journal files.</summary>
    public const int JournalFilesMax = 1_024;

    /// <summary>Size of the journal write buffer. Must be a power of two. Sized to fit the L2 cache.</summary>
    public const int JournalStageBytes = 1024 * 1024;

    /// <summary>The largest journal record that goes through the write buffer. Larger records are written directly to the file.</summary>
    public const int JournalStagedRecordBytesMax = 64 * 1024;

    /// <summary>Maximum size of the record batch in which the journal's write buffer collects consecutive single-entry appends.</summary>
    public const int JournalOpenBatchBytesMax = 16 * 1024;

    /// <summary>
    /// The target backlog of journal data waiting for the disk, expressed as the time that the disk needs to write it. Appends wait while
    /// the backlog is larger. A flush after a burst takes two to three times this long.
    /// </summary>
    public static readonly TimeSpan JournalBehindTime = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// The lower limit for how many bytes journal writes may run ahead of disk writeback. Large enough to keep the disk busy.
    /// </summary>
    public const int JournalBehindBytesMin = 512 * 1024;

    /// <summary>
    /// How many bytes journal writes may run ahead of disk writeback before disk throughput has been measured. Assumes 105 MB/s.
    /// </summary>
    public const int JournalBehindBytesAtFirst = 2 * 1024 * 1024;

    /// <summary>The upper limit for how many bytes journal writes may run ahead of disk writeback before appends wait.</summary>
    public const int JournalBehindBytesMax = 10 * 1024 * 1024;

    /// <summary>
    /// The fraction (1/n) at the end of the active journal file that ordinary appends leave free while the next file is not ready. Raft and
    /// the engine's key-value store can still write there.
    /// </summary>
    public const int JournalHeadroomShareOfFile = 16;

    /// <summary>Buffered bytes that trigger a write to the journal file.</summary>
    public const int JournalDrainBytes = 256 * 1024;

    /// <summary>How many bytes of adjacent journal records a read copies and verifies at a time. Fits the L2 cache.</summary>
    public const int ReadStretchBytes = 64 * 1024;

    /// <summary>Interval between checks that the store directory still exists.</summary>
    public static readonly TimeSpan StorePlaceLookInterval = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How long a journal write waits for free disk space on a copy-on-write file system, where even an overwrite needs new space.
    /// </summary>
    public static readonly TimeSpan JournalRoomPatience = TimeSpan.FromMinutes(5);

    /// <summary>Retry interval while a journal write waits for free space.</summary>
    public static readonly TimeSpan JournalRoomLookDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Maximum fraction (1/n) of a journal file for the snapshot of store metadata at its start.</summary>
    public const int CheckpointShareOfFile = 4;

    /// <summary>Maximum body size of each journal record into which a snapshot of the store's metadata is split.</summary>
    public const int CheckpointPartBytesMax = 32 * 1024;

    /// <summary>Maximum cursors per partition.</summary>
    public const int PartitionCursorsMax = 1_000;

    /// <summary>Read buffer size during recovery.</summary>
    public const int RecoveryWindowBytes = 4 * 1024 * 1024;

    /// <summary>Retry interval after a disk-full error.</summary>
    public static readonly TimeSpan RoomRetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>Minimum fsync interval. Flushing every append is cheaper than a shorter interval.</summary>
    public static readonly TimeSpan FsyncIntervalMin = TimeSpan.FromMilliseconds(1);

    /// <summary>Maximum fsync interval.</summary>
    public static readonly TimeSpan FsyncIntervalMax = TimeSpan.FromHours(1);

    /// <summary>
    /// The minimum number of writers in a group commit for which the next commit is briefly delayed, so that those writers can share a
    /// flush again.
    /// </summary>
    public const int GatherWaitersMin = 8;

    /// <summary>How many times a delayed group commit polls without seeing a new writer before it proceeds (about 100 µs).</summary>
    public const int GatherLooksMax = 100;

    /// <summary>
    /// The maximum number of group commits that run without waiting for more writers, after such waits repeatedly gained none.
    /// </summary>
    public const int GatherGroupsSkippedMax = 64;
}
