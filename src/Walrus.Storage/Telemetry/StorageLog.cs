using Microsoft.Extensions.Logging;
using Walrus.Storage.Files.Backends;
using Walrus.Storage.Format;

namespace Walrus.Storage;

/// <summary>The engine's log messages. They never contain entry data.</summary>
internal sealed partial class StorageLog(ILogger logger)
{
    [LoggerMessage(
        1,
        LogLevel.Information,
        "Opened {Directory}: {Topics} topics, {Records} journal records, {Packs} packs in {Milliseconds} ms (closed cleanly before: "
            + "{WasClean})")]
    private partial void LogOpened(string directory, int topics, long records, int packs, double milliseconds, bool wasClean);

    [LoggerMessage(
        2,
        LogLevel.Warning,
        "Truncated {Bytes} bytes of a torn write at byte {Position} of {Path}; the data was never acknowledged as durable")]
    private partial void LogCut(long bytes, long position, string path);

    [LoggerMessage(3, LogLevel.Warning, "Ignored a file in the data directory that does not belong to the engine: {Path}")]
    private partial void LogForeign(string path);

    [LoggerMessage(4, LogLevel.Error, "The engine has failed and is read-only: {Reason}")]
    public partial void Failed(string reason);

    [LoggerMessage(5, LogLevel.Warning, "{Reason} Appends fail until there is space; checking again every second.")]
    public partial void RoomLacks(string reason);

    [LoggerMessage(10, LogLevel.Information, "Disk space is available again; appends are accepted")]
    public partial void RoomIsBack();

    [LoggerMessage(
        6,
        LogLevel.Warning,
        "The journal was not converted to pack files at shutdown ({Reason}); the conversion resumes at the next start. No data is lost.")]
    public partial void NotPacked(string reason);

    [LoggerMessage(
        9,
        LogLevel.Error,
        "{Codec} produced a batch that does not decompress to its input; pack files are written uncompressed until the store is reopened. "
            + "Nothing is lost.")]
    public partial void CodecDistrusted(CompressionCode codec);

    [LoggerMessage(20, LogLevel.Warning, "The journal is written with backend {Backend} instead of {Wanted}: {Reason}")]
    private partial void LogBackendReplaced(JournalBackend backend, JournalBackend wanted, string reason);

    public void BackendReplaced(JournalBackendInUse backend)
    {
        if (backend is { Instead: { } wanted, Because: { } reason })
        {
            LogBackendReplaced(backend.Backend, wanted, reason);
        }
    }

    [LoggerMessage(
        11,
        LogLevel.Warning,
        "This machine's clock is {Days:0.#} days after the newest entry's time, so it may be wrong, "
            + "and retention could delete data too early. Deletion by age is paused for one hour: correct the clock now")]
    public partial void ClockDoubted(double days);

    [LoggerMessage(7, LogLevel.Warning, "Pack file maintenance failed and will be retried: {Reason}")]
    public partial void TendingFailed(string reason);

    [LoggerMessage(
        21,
        LogLevel.Warning,
        "{Path} is corrupt at byte {Position}: {Reason}. The index was rebuilt from the records, and the file will be replaced. "
            + "Check the disk")]
    private partial void LogIndexRebuilt(string path, long position, string reason);

    [LoggerMessage(
        22,
        LogLevel.Error,
        "{Path} has a corrupt batch at byte {Position} (topic {Topic}, offset {Offset}). Reads of it fail. A cluster replaces the replica. "
            + "Otherwise, salvage the other records with `walrus-cli repair`")]
    private partial void LogBatchCorrupt(string path, long position, TopicName? topic, Offset? offset);

    public void IndexRebuilt(StoreCorruptException cause) => LogIndexRebuilt(cause.Path, cause.Position, cause.Reason);

    public void BatchCorrupt(StoreCorruptException batch) => LogBatchCorrupt(batch.Path, batch.Position, batch.Topic, batch.Offset);

    public void Opened(string directory, int topics, RecoveryReport report)
    {
        LogOpened(directory, topics, report.RecordsValid, report.PacksOpened, report.Duration.TotalMilliseconds, report.WasClean);
        if (report.CutAt is { } cut)
        {
            LogCut(report.BytesCut, cut.Position, cut.Path);
        }

        foreach (string path in report.ForeignFiles)
        {
            LogForeign(path);
        }
    }
}
