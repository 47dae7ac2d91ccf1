using Microsoft.Extensions.Logging;

namespace Walrus.Client;

/// <summary>The client's log messages. They cover connection events and never include payloads.</summary>
internal static partial class Log
{
    public const string Category = "Walrus.Client.WalrusClient";

    [LoggerMessage(1, LogLevel.Information, "Connected to {Address}")]
    public static partial void Connected(ILogger logger, ServerAddress address);

    [LoggerMessage(2, LogLevel.Warning, "No connection to {Address}: {Reason}; next attempt in {Pause}")]
    public static partial void ConnectFailed(ILogger logger, ServerAddress address, string reason, TimeSpan pause);

    [LoggerMessage(3, LogLevel.Warning, "Connection to {Address} lost: {Reason}")]
    public static partial void ConnectionLost(ILogger logger, ServerAddress address, string reason);

    [LoggerMessage(4, LogLevel.Error, "The peer at {Address} violated the Walrus client protocol: {Reason}")]
    public static partial void ProtocolViolated(ILogger logger, ServerAddress address, string reason);

    [LoggerMessage(5, LogLevel.Critical, "The client's connection loop for {Address} failed with an unexpected exception")]
    public static partial void LoopDied(ILogger logger, ServerAddress address, Exception cause);
}
