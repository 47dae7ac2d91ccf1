using Microsoft.Extensions.Logging;

namespace Walrus.Broker;

/// <summary>The loggers of one run of a test cluster's node. Each category ends with the node's number.</summary>
internal sealed class MemberLoggers(ILoggerFactory shared, int node) : ILoggerFactory
{
    private volatile bool _isDisposed;

    public ILogger CreateLogger(string categoryName) => new Logger(shared.CreateLogger($"{categoryName}.Node{node}"), this);

    public void AddProvider(ILoggerProvider provider) => shared.AddProvider(provider);

    /// <summary>Silences the node. A killed node would otherwise report the simulated failure of its disk.</summary>
    public void Dispose() => _isDisposed = true;

    private sealed class Logger(ILogger inner, MemberLoggers owner) : ILogger
    {
        public IDisposable? BeginScope<T>(T state)
            where T : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => !owner._isDisposed && inner.IsEnabled(logLevel);

        public void Log<T>(LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                inner.Log(logLevel, eventId, state, exception, formatter);
            }
        }
    }
}
