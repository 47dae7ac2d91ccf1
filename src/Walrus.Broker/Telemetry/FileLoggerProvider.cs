using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace Walrus.Broker.Telemetry;

/// <summary>
/// Appends log lines to a file in the console's format. A line that cannot be written is dropped, so logging never stops the node. Rotation
/// is external: use copytruncate, or rename the file and send SIGHUP.
/// </summary>
internal sealed class FileLoggerProvider : ILoggerProvider
{
    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly ConsoleFormatter _formatter;
    private StreamWriter _file;
    private bool _disposed;

    /// <summary>Takes ownership of <paramref name="file"/>.</summary>
    public FileLoggerProvider(FileStream file, ConsoleFormatter formatter)
    {
        _path = file.Name;
        _file = new StreamWriter(file) { AutoFlush = true };
        _formatter = formatter;
    }

    /// <summary>Opens <paramref name="path"/> for appending; others may read, move or truncate it meanwhile.</summary>
    /// <exception cref="IOException">The path cannot be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">The path may not be written.</exception>
    public static FileStream Open(string path) =>
        SharingRetry.Open(() => new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete));

    /// <summary>Reopens the path after log rotation. If this throws, logging continues to the previous file.</summary>
    public void Reopen()
    {
        StreamWriter opened = new(Open(_path)) { AutoFlush = true };
        lock (_gate)
        {
            (_disposed ? opened : _file).Dispose();
            _file = opened;
        }
    }

    public ILogger CreateLogger(string categoryName) => new FileLogger(this, categoryName);

    public void Dispose()
    {
        lock (_gate)
        {
            if (!_disposed)
            {
                _disposed = true;
                _file.Dispose();
            }
        }
    }

    private void Write<TState>(in LogEntry<TState> entry)
    {
        lock (_gate)
        {
            if (_disposed)
            {
                return;
            }

            try
            {
                // Seek to the current end. After an external truncation, the old position would leave a hole of zeros.
                if (_file.BaseStream.CanSeek)
                {
                    _ = _file.BaseStream.Seek(0, SeekOrigin.End);
                }

                _formatter.Write(entry, null, _file);
            }
            catch (IOException)
            {
                // The line is still on stderr; there is no other place to report this.
            }
        }
    }

    private sealed class FileLogger(FileLoggerProvider owner, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                owner.Write(new LogEntry<TState>(logLevel, category, eventId, state, exception, formatter));
            }
        }
    }
}
