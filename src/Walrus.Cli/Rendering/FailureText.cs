using System.Net.Sockets;
using Walrus.Backup;
using Walrus.Cli.Common;
using Walrus.Cli.Terminal;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Rendering;

/// <summary>Maps exceptions to an exit code and a one-line message.</summary>
internal static class FailureText
{
    /// <summary>Returns the exit code and message, or null for an unexpected exception, which indicates a bug and must propagate.</summary>
    public static (ExitCode Code, string Message)? Describe(Exception exception, ServerList address) => exception switch
    {
        CliException failure => (failure.ExitCode, failure.Message),
        BackupException failure => (failure.IsUsage ? ExitCode.Usage : ExitCode.Refused, failure.Message),
        Mirroring.MirrorException failure => (failure.IsUsage ? ExitCode.Usage : ExitCode.Refused, failure.Message),
        ObjectStorage.ObjectStoreException failure => (ExitCode.Refused, failure.Message),
        BrokenOutputException broken => (ExitCode.Refused, $"cannot write the output: {OneLine(broken.Message)}"),
        ServerErrorException error => (ExitCode.Refused, $"ERR {error.Message}{Advice(error)}"),
        LoginFailedException rejected => (ExitCode.Refused, $"login failed at {address}: {OneLine(rejected.Reason)}"),
        ConnectionFailedException { InnerException: IOException login } when login.Message.Contains("token", StringComparison.Ordinal) =>
            (ExitCode.NoConnection, $"cannot log in at {address}: {OneLine(login.Message)}"),
        ConnectionFailedException failed => (ExitCode.NoConnection,
            $"cannot connect to {address}{Reason(failed)}: start a broker with `walrus`, or set --addr"),
        OutcomeUnknownException { InnerException: ServerErrorException error } => (ExitCode.NoConnection,
            $"ERR {OneLine(error.Message)}{Uncertainty(error)}: check with `state` or `tail` before you retry"),
        OutcomeUnknownException => (ExitCode.NoConnection,
            $"the connection to {address} broke before the response arrived, so the request may or may not have taken effect: "
                + $"check with `state` or `tail` before you retry"),
        RequestTimeoutException { InnerException: ServerErrorException error } timeout =>
            (timeout.IsOutcomeUnknown ? ExitCode.NoConnection : ExitCode.Refused,
                $"ERR {error.Message}, and retries failed"
                    + (timeout.IsOutcomeUnknown ? "; it may still take effect: check with `state` or `tail` before you retry" : "")),
        RequestTimeoutException
        {
            IsOutcomeUnknown: true,
            InnerException: OutcomeUnknownException { InnerException: ServerErrorException } last,
        } => Describe(last, address),
        RequestTimeoutException { IsOutcomeUnknown: false, InnerException: ConnectionFailedException failed } => Describe(failed, address),
        RequestTimeoutException { IsOutcomeUnknown: true } => (ExitCode.NoConnection,
            $"{address.OneOf} did not respond in time, so the request may or may not have taken effect: "
                + $"check with `state` or `tail` before you retry, or wait longer with --timeout"),
        RequestTimeoutException => (ExitCode.NoConnection,
            $"{address.OneOf} did not respond in time: raise --timeout, or check --addr"),
        ProtocolViolationException => (ExitCode.NoConnection,
            $"the server at {address} does not speak Walrus's client protocol: set --addr to the broker's client port (default: 8080), not "
                + $"its Raft or HTTP port"),
        OffsetOutOfRangeException gone => (ExitCode.Refused, $"{OneLine(gone.Message)} Read from the log start with --from {gone.Start}"),
        NotSupportedException or ScheduleNotFoundException => (ExitCode.Refused, OneLine(exception.Message)),
        WalrusException other => (ExitCode.NoConnection, OneLine(other.Message)),
        IOException or UnauthorizedAccessException => (ExitCode.Refused, OneLine(exception.Message)),
        _ => null,
    };

    /// <summary>Describes the cause of a failure in a short phrase.</summary>
    public static string Cause(WalrusException exception) => exception switch
    {
        ConnectionFailedException failed when Reason(failed) is { Length: > 3 } reason => reason[2..^1],
        ConnectionFailedException => "cannot connect",
        RequestTimeoutException { InnerException: WalrusException last } => Cause(last),
        OutcomeUnknownException { InnerException: ServerErrorException error } => Cause(error),
        ServerErrorException error => OneLine(error.Message),
        RequestTimeoutException => "no response in time",
        _ => "the connection broke",
    };

    private static string Reason(ConnectionFailedException failed) => failed.InnerException switch
    {
        SocketException { SocketErrorCode: SocketError.ConnectionRefused } => " (connection refused)",
        SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData } => " (unknown host)",
        SocketException { SocketErrorCode: SocketError.HostUnreachable or SocketError.NetworkUnreachable } => " (host unreachable)",
        SocketException { SocketErrorCode: SocketError.TimedOut } or TimeoutException or OperationCanceledException => " (no response)",
        SocketException socket => $" ({OneLine(socket.Message)})",
        _ => string.Empty,
    };

    private static string Uncertainty(ServerErrorException error) =>
        error.Message.EndsWith("may have taken effect", StringComparison.Ordinal) ? string.Empty : "; it may or may not have taken effect";

    private static string Advice(ServerErrorException error) => error switch
    {
        BrokerTooOldException => string.Empty,
        UnknownTopicException unknown => $": create it with `topics create {unknown.Topic}`, or list the topics with `topics`",
        { Message: Protocol.AccessErrors.LogIn } => ", or after `login` with single sign-on",
        { Code: ServerErrorCode.UnknownNode } => ": list the nodes with `cluster status`",
        { Code: ServerErrorCode.InvalidFrameLength } => ": send a smaller record, or raise the broker's --max-frame-bytes",
        { Code: ServerErrorCode.UnknownCommand } => ": the broker does not support this command; it may be an older version",
        _ => string.Empty,
    };

    private static string OneLine(string message) => message.ReplaceLineEndings(" ");
}
