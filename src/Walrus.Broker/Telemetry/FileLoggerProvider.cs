using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace Walrus.Broker.Telemetry;

/// <summary>
/// Appends log lines to one file, in the form of the console's formatter. A line that cannot be written (full disk) is dropped:
/// logging never stops the node. The file is not rotated here: another program copies and truncates it, or moves it away and sends SIGHUP.
/// </summary>
internal sealed class FileLoggerProvider : ILoggerProvider
{
    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly ConsoleFormatter _formatter;
    private StreamWriter _file;
    private bool _disposed;

    /// <summary>Takes over <paramref name="file"/>, which is open at its path, and closes it when disposed.</summary>
    public FileLoggerProvider(FileStream file, ConsoleFormatter formatter)
    {
        _path = file.Name;
        _file = new StreamWriter(file) { AutoFlush = true };
        _formatter = formatter;
    }

    /// <summary>Opens <paramref name="path"/> for appending; others may read, move or truncate it meanwhile.</summary>
    /// <exception cref="IOException">The path cannot be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">The path may not be written.</exception>
    public static FileStream Open(string path) => new(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);

    /// <summary>Goes on in a new file at the same path, when the old one was moved away.</summary>
    /// <exception cref="IOException">The path cannot be opened; lines go where they went.</exception>
    /// <exception cref="UnauthorizedAccessException">The path may not be written; lines go where they went.</exception>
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
                // Where the file ends now: a stream goes on where it wrote last, which after a truncation leaves a hole of zeros as long as the old log.
                _ = _file.BaseStream.CanSeek ? _file.BaseStream.Seek(0, SeekOrigin.End) : 0;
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

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                owner.Write(new LogEntry<TState>(logLevel, category, eventId, state, exception, formatter));
            }
        }
    }
}
