using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Walrus.Storage;

/// <summary>How to open a <see cref="LogEngine"/>. Read once, at open.</summary>
public sealed partial record LogOptions
{
    /// <summary>
    /// The store's directory. Created when missing. Files in it that are not the engine's are left alone and named in
    /// <see cref="RecoveryReport.ForeignFiles"/>.
    /// </summary>
    public required string Directory { get; init; }

    /// <summary>
    /// Scopes the store: each key has its own store below <see cref="Directory"/>. Null or empty for none. Any text is a key;
    /// <see cref="NamespaceKey"/> maps it to a directory name.
    /// </summary>
    public string? InstanceKey { get; init; }

    /// <summary>The store's location: <see cref="Directory"/> with the <see cref="InstanceKey"/> applied.</summary>
    public string StoreDirectory => NamespaceKey.Directory(Directory, InstanceKey);

    /// <summary>When appends become durable. Default <see cref="FsyncSchedule.SyncEach"/>.</summary>
    public FsyncSchedule Fsync { get; init; } = FsyncSchedule.SyncEach;

    /// <summary>When cursors record that entries were read. Default <see cref="ConsistencyMode.AtMostOnce"/>.</summary>
    public ConsistencyMode Consistency { get; init; } = ConsistencyMode.AtMostOnce;

    /// <summary>
    /// The size of a journal file in bytes, a multiple of 4096. Applies to newly created files. A file of another size is recreated when it
    /// is recycled.
    /// </summary>
    public long JournalFileBytes { get; init; } = Limits.JournalFileBytesDefault;

    /// <summary>The maximum number of journal files. Appends wait if all are full and not yet archived.</summary>
    public int JournalFilesMax { get; init; } = Limits.JournalFilesDefault;

    /// <summary>
    /// The format level for a new store, and the upgrade target for an older store. Null means the newest level. Stores are never
    /// downgraded.
    /// </summary>
    public FormatLevel? Level { get; init; }

    /// <summary>
    /// Whether opening upgrades an older store. Set to false to allow rollback until <see cref="LogEngine.RaiseLevelAsync"/> is called.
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
    public JournalBackend? Backend { get; init; }

    /// <summary>Set to false to disable io_uring, regardless of <see cref="Backend"/>.</summary>
    public bool MayUseIoUring { get; init; } = true;

    /// <summary>How often retention is checked: expired entries are removed at most about this late.</summary>
    public TimeSpan RetentionInterval { get; init; } = Limits.RetentionIntervalDefault;

    /// <summary>The I/O rate limit for merging and rewriting packs (immutable data files) in the background.</summary>
    public long BackgroundBytesPerSecond { get; init; } = Limits.BackgroundBytesPerSecondDefault;

    /// <summary>The thresholds for merging data files and for freeing their deleted ranges by hole punching. Tests lower them.</summary>
    internal Packing.Merging.MergeThresholds Merging { get; init; } = new();

    /// <summary>Thresholds for retaining journal files instead of rewriting them. Tests lower them.</summary>
    internal Packing.ArchiveThresholds Keeping { get; init; } = new();

    /// <summary>
    /// The bound on unflushed bytes where the engine cannot measure the disk, as on a simulated one. Tests set a small bound.
    /// </summary>
    internal long UnpacedBytesMax { get; init; } = Limits.UnflushedBytesMax;

    /// <summary>Injects disk faults, for an application's tests; null for the real disk.</summary>
    public DiskFaults? Faults { get; init; }

    /// <summary>The clock of timestamps, intervals and measurements.</summary>
#pragma warning disable RS0030 // The default of an embeddable library; hosts and tests pass their own.
    public TimeProvider Time { get; init; } = TimeProvider.System;
#pragma warning restore RS0030

    /// <summary>The logger factory. Log messages never contain entry data.</summary>
    public ILoggerFactory Logging { get; init; } = NullLoggerFactory.Instance;
}
