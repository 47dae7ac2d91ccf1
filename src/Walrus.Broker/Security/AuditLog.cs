using Microsoft.Extensions.Logging;

namespace Walrus.Broker.Security;

/// <summary>Logs logins, denied requests and changes to users and grants, under <see cref="Category"/>.</summary>
internal sealed partial class AuditLog(ILoggerFactory loggers)
{
    public const string Category = "Walrus.Audit";

    private readonly ILogger _log = loggers.CreateLogger(Category);

    public void LoggedIn(ClientSession session, string mechanism) => LogLoggedIn(_log, session.User!, session.Host, mechanism);

    public void LoginFailed(ClientSession session, string mechanism, string reason) =>
        LogLoginFailed(_log, session.Host, mechanism, reason);

    public void TokenRejected(string why) => LogTokenRefused(_log, why);

    public void NotLoggedIn(ClientSession session, string request) =>
        Rejected(session, session.User is null ? $"send {request}" : $"send {request}: the login has expired or the user was deleted");

    public void Rejected(ClientSession session, string what) =>
        LogRefused(_log, session.User ?? "a client without a login", session.Host, what);

    public void Changed(ClientSession session, string what) =>
        LogChanged(_log, session.User ?? "a client without a login", session.Host, what);

    [LoggerMessage(1700, LogLevel.Debug, "{User} at {Host} logged in by {Mechanism}")]
    private static partial void LogLoggedIn(ILogger logger, string user, string host, string mechanism);

    [LoggerMessage(1701, LogLevel.Warning, "A login by {Mechanism} from {Host} failed: {Reason}")]
    private static partial void LogLoginFailed(ILogger logger, string host, string mechanism, string reason);

    [LoggerMessage(1704, LogLevel.Warning, "A token was rejected: {Why}")]
    private static partial void LogTokenRefused(ILogger logger, string why);

    [LoggerMessage(1702, LogLevel.Warning, "{User} at {Host} may not {What}")]
    private static partial void LogRefused(ILogger logger, string user, string host, string what);

    [LoggerMessage(1703, LogLevel.Information, "{User} at {Host} changed access: {What}")]
    private static partial void LogChanged(ILogger logger, string user, string host, string what);
}
