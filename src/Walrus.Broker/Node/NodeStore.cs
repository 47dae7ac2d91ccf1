using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Storage;

namespace Walrus.Broker.Node;

/// <summary>Opens the storage engine. Tests replace <see cref="LogEngine.OpenAsync"/> to inject disk faults.</summary>
internal delegate Task<LogEngine> OpenEngine(LogOptions options, CancellationToken cancellationToken);

/// <summary>Opens, owns and closes the node's storage engine.</summary>
internal sealed partial class NodeStore(NodeOptions options, OpenEngine openEngine, TimeProvider time, ILoggerFactory logging)
{
    private readonly ILogger _log = logging.CreateLogger<NodeStore>();
    private volatile LogEngine? _engine;

    /// <summary>The engine, or null until it is open. Remains set after it is closed.</summary>
    public LogEngine? Engine => _engine;

    /// <summary>The store's directory, including the instance key's subdirectory.</summary>
    public string Directory { get; } = NamespaceKey.Directory(options.DataDirectory, options.InstanceKey);

    /// <summary>Opens the store and runs crash recovery.</summary>
    /// <exception cref="StorageException">The store cannot be opened.</exception>
    public async Task<LogEngine> OpenAsync(CancellationToken cancellationToken)
    {
        LogEngine engine = await openEngine(EngineOptions(), cancellationToken);
        _engine = engine;
        StorePermissions.Restrict(Directory, _log);
        return engine;
    }

    /// <summary>
    /// Flushes and closes the store. False when that did not succeed within <paramref name="max"/>; the reason is logged.
    /// </summary>
    public async Task<bool> CloseAsync(TimeSpan max)
    {
        if (_engine is not { } engine)
        {
            return true;
        }

        try
        {
            await engine.DisposeAsync().AsTask().WaitAsync(max, time);
            Log.Closed(_log);
            return true;
        }
        catch (TimeoutException)
        {
            Log.CloseTookTooLong(_log, max);
        }
        catch (StorageException problem)
        {
            Log.CloseFailed(_log, problem.Message);
        }

        return false;
    }

    private LogOptions EngineOptions() => new()
    {
        Directory = Directory,
        Fsync = options.Fsync,
        JournalFileBytes = options.JournalFileBytes,
        JournalFilesMax = options.JournalFiles,
        PackCompression = options.PackCompression,
        Backend = options.JournalBackend,
        MayUseIoUring = options.MayUseIoUring,
        Level = FormatLevel.Baseline, // For a new store. StoreFormatUpgrader raises every store to the cluster's level.
        RaisesLevel = false,
        Faults = options.Faults?.Disk,
        Time = time,
        Logging = logging,
    };

    private static partial class Log
    {
        [LoggerMessage(1013, LogLevel.Information, "Store closed")]
        public static partial void Closed(ILogger logger);

        [LoggerMessage(1014, LogLevel.Error, "The store was not closed within {Max}; crash recovery will run at the next start")]
        public static partial void CloseTookTooLong(ILogger logger, TimeSpan max);

        [LoggerMessage(1015, LogLevel.Error, "The store was not closed cleanly: {Reason}")]
        public static partial void CloseFailed(ILogger logger, string reason);
    }
}
