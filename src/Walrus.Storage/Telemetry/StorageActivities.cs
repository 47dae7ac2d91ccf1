using System.Diagnostics;

namespace Walrus.Storage;

/// <summary>Tracing spans for open, flush and pack operations. Each method returns null without a listener.</summary>
internal sealed class StorageActivities(string directory)
{
    /// <summary>The tag on spans and on the meter that identifies the engine, in case a process runs several.</summary>
    public const string DirectoryTag = "walrus.store.directory";

    private static readonly ActivitySource Source = new(StorageMeter.Name, StorageMeter.Version);

    /// <summary>Starts the tracing span for opening the store, including recovery.</summary>
    public Activity? Open() => Start("walrus.storage.open");

    /// <summary>
    /// Starts the tracing span for a journal flush. If the flush runs on a caller's thread, the span is a child of that caller's span.
    /// </summary>
    public Activity? Flush(long bytes) => Start("walrus.storage.flush")?.SetTag("walrus.flush.bytes", bytes);

    /// <summary>Starts the tracing span for archiving a full journal file as a pack (an immutable data file).</summary>
    public Activity? Pack() => Start("walrus.storage.pack");

    /// <summary>Adds recovery statistics to the span that <see cref="Open"/> started.</summary>
    public static void Tag(Activity? open, RecoveryReport report) => _ = open?
        .SetTag("walrus.recovery.clean", report.WasClean)
        .SetTag("walrus.recovery.bytes", report.BytesScanned)
        .SetTag("walrus.recovery.records", report.RecordsValid)
        .SetTag("walrus.recovery.cut.bytes", report.BytesCut)
        .SetTag("walrus.recovery.packs", report.PacksOpened);

    private Activity? Start(string name) => Source.StartActivity(name)?.SetTag(DirectoryTag, directory);
}
