using System.CommandLine;
using Walrus.Broker.Configuration;
using Walrus.Storage;
using static Walrus.Node.Options.FlagFactory;

namespace Walrus.Node.Options;

/// <summary>The flags of the data directory, the journal and the pack files.</summary>
internal sealed class StorageFlags
{
    /// <summary>Describes the syntax that <see cref="Storage.PackCompression.TryParse"/> accepts.</summary>
    internal const string PackCompressionRule =
        "none, auto, or zstd (1 to 19), lz4 (0 to 12), gzip (1 to 9) or brotli (0 to 11), such as zstd or zstd:3";

    public Option<string?> DataDirectory { get; } = OptionalPath("--data-dir", "Data directory (default: ./data).");

    public Option<FsyncSchedule> Fsync { get; } = Flag(
        "--fsync",
        "each|none|INTERVAL",
        "When writes are flushed to disk: each (before every acknowledgement), none, or an interval such as 200ms.",
        FsyncSchedule.SyncEach, "each, none, or an interval from 1ms to 3600s such as 200ms", FsyncSchedule.TryParse);

    public Option<long> JournalFileBytes { get; } = Flag(
        "--journal-file-bytes",
        "BYTES",
        "Size of each journal (write-ahead log) file. Must be a multiple of 4096.",
        LogOptions.JournalFileBytesDefault,
        $"a multiple of 4096 from {LogOptions.JournalFileBytesMin} to {LogOptions.JournalFileBytesMax}", TryJournalFileBytes);

    public Option<long> JournalFiles { get; } = Number(
        "--journal-files",
        "N",
        "Maximum number of journal (write-ahead log) files.",
        LogOptions.JournalFileCountDefault,
        LogOptions.JournalFileCountMin,
        LogOptions.JournalFileCountMax);

    public Option<BackendChoice> JournalBackend { get; } = Flag(
        "--journal-backend", "auto|mapped|mapped-reads|positioned|io-uring",
        "I/O backend of the journal. 'auto' selects the best one for --fsync on this system.",
        default,
        "auto, mapped, mapped-reads, positioned or io-uring",
        (string text, out BackendChoice choice) => BackendChoice.TryParse(text, out choice));

    public Option<PackCompression?> PackCompression { get; } = Flag<PackCompression?>(
        "--pack-compression",
        "none|auto|CODEC[:LEVEL]",
        "Compression of long-term data files: none, auto, zstd, lz4, gzip or brotli (default: none).",
        null, PackCompressionRule, Storage.PackCompression.TryParse!);

    public NodeOptions Apply(ParseResult parsed, NodeOptions options) => options with
    {
        DataDirectory = parsed.GetValue(DataDirectory) ?? options.DataDirectory,
        Fsync = parsed.GetValue(Fsync)!,
        JournalFileBytes = parsed.GetValue(JournalFileBytes),
        JournalFiles = (int)parsed.GetValue(JournalFiles),
        JournalBackend = parsed.GetValue(JournalBackend).Backend,
        PackCompression = parsed.GetValue(PackCompression) ?? options.PackCompression,
    };

    private static bool TryJournalFileBytes(string text, out long bytes) =>
        FlagParsers.TryNumber(text, LogOptions.JournalFileBytesMin, LogOptions.JournalFileBytesMax, out bytes) && bytes % 4096 == 0;
}
