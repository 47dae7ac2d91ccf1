using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Walrus.Storage;

/// <summary>How to open a <see cref="LogEngine"/>. Read once, at open.</summary>
public sealed partial record LogOptions
{
    /// <summary>Default journal file size.</summary>
    internal const long JournalFileBytesDefault = 64L * 1024 * 1024;

    /// <summary>Minimum journal file size. A file must fit its header, a metadata checkpoint and one batch.</summary>
    internal const long JournalFileBytesMin = 64L * 1024;

    /// <summary>Maximum journal file size. Byte positions in a journal file must fit in 31 bits.</summary>
    internal const long JournalFileBytesMax = 1024L * 1024 * 1024;

    /// <summary>Default number of journal files (256 MiB in total).</summary>
    internal const int JournalFileCountDefault = 4;

    /// <summary>Minimum number of journal files: one is written while another is archived.</summary>
    internal const int JournalFileCountMin = 2;

    /// <summary>Maximum number of journal files.</summary>
    internal const int JournalFileCountMax = 1_024;

    /// <summary>Default I/O rate limit for merging and rewriting data files in the background.</summary>
    internal const long BackgroundBytesPerSecondDefault = 128L * 1024 * 1024;

    /// <summary>Default retention check interval.</summary>
    internal static readonly TimeSpan RetentionIntervalDefault = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The store's directory, which is created if it is missing. Files in it that do not belong to the engine are not touched, and are
    /// listed in <see cref="RecoveryReport.ForeignFiles"/>.
    /// </summary>
    public required string Directory { get; init; }

    /// <summary>
    /// An optional tenant key. Each key gets its own store in a subdirectory of <see cref="Directory"/>. Null or empty uses that directory
    /// itself. Any string is allowed: <see cref="NamespaceKey"/> maps it to a safe directory name.
    /// </summary>
    public string? InstanceKey { get; init; }

    /// <summary>The store's location: <see cref="Directory"/> with the <see cref="InstanceKey"/> applied.</summary>
    internal string StoreDirectory => NamespaceKey.Directory(Directory, InstanceKey);

    /// <summary>When appends become durable. Default <see cref="FsyncSchedule.SyncEach"/>.</summary>
    public FsyncSchedule Fsync { get; init; } = FsyncSchedule.SyncEach;

    /// <summary>When cursors record that entries were read. Default <see cref="ConsistencyMode.AtLeastOnce"/> with 100.</summary>
    public ConsistencyMode Consistency { get; init; } = ConsistencyMode.AtLeastOnce(persistEvery: 100);

    /// <summary>
    /// The size of a journal file in bytes, a multiple of 4096. Applies to newly created files. A file of another size is recreated when it
    /// is recycled.
    /// </summary>
    public long JournalFileBytes { get; init; } = JournalFileBytesDefault;

    /// <summary>The maximum number of journal files. Appends wait if all are full and not yet archived.</summary>
    public int JournalFilesMax { get; init; } = JournalFileCountDefault;

    /// <summary>
    /// The format level (on-disk format version) for a new store, and the upgrade target for an older store. Null means the newest level.
    /// Stores are never downgraded.
    /// </summary>
    internal FormatLevel? Level { get; init; }

    /// <summary>
    /// Whether opening a store upgrades its on-disk format to <see cref="Level"/>. If false, an older release can still open the store
    /// until <see cref="LogEngine.RaiseLevelAsync"/> is called.
    /// </summary>
    public bool RaisesLevel { get; init; } = true;

    /// <summary>
    /// The compression of packs, the immutable data files into which the journal is archived. Default <see cref="PackCompression.None"/>.
    /// </summary>
    public PackCompression PackCompression { get; init; } = PackCompression.None;

    /// <summary>
    /// The journal I/O backend, or null to select one automatically. An unavailable backend falls back to another; see
    /// <see cref="LogEngine.Backend"/>.
    /// </summary>
    internal JournalBackend? Backend { get; init; }

    /// <summary>Set to false to disable io_uring, regardless of <see cref="Backend"/>.</summary>
    internal bool MayUseIoUring { get; init; } = true;

    /// <summary>How often retention limits are checked. Expired entries may remain for up to about this long.</summary>
    internal TimeSpan RetentionInterval { get; init; } = RetentionIntervalDefault;

    /// <summary>The I/O rate limit for merging and rewriting packs (immutable data files) in the background.</summary>
    internal long BackgroundBytesPerSecond { get; init; } = BackgroundBytesPerSecondDefault;

    /// <summary>The thresholds for merging data files and for freeing their deleted ranges by hole punching. Tests lower them.</summary>
    internal Packing.Merging.MergeThresholds Merging { get; init; } = new();

    /// <summary>
    /// The thresholds for keeping a full journal file as long-term storage instead of copying its entries to a new data file. Tests lower
    /// them.
    /// </summary>
    internal Packing.ArchiveThresholds Keeping { get; init; } = new();

    /// <summary>
    /// The limit on unflushed bytes when the engine does not measure disk throughput, as on a simulated disk. Tests lower it.
    /// </summary>
    internal long UnpacedBytesMax { get; init; } = FsyncSchedule.UnflushedBytesMax;

    /// <summary>Injects disk faults for an application's tests. Null injects none.</summary>
    public DiskFaults? Faults { get; init; }

    /// <summary>The clock for timestamps, timers and duration measurements.</summary>
#pragma warning disable RS0030 // The system clock is only the library's default. Hosts and tests pass their own.
    public TimeProvider Time { get; init; } = TimeProvider.System;
#pragma warning restore RS0030

    /// <summary>The logger factory. Log messages never contain entry data.</summary>
    public ILoggerFactory Logging { get; init; } = NullLoggerFactory.Instance;
}
