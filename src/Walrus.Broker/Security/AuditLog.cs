using Microsoft.Extensions.Logging;
using Walrus.Security;

namespace Walrus.Broker.Security;

/// <summary>Logs logins, denied requests and administrative changes, under <see cref="Category"/>.</summary>
internal sealed partial class AuditLog(ILoggerFactory loggers)
{
    public const string Category = "Walrus.Audit";

    private const string Anonymous = "a client without a login";

    private readonly ILogger _log = loggers.CreateLogger(Category);

    public void LoggedIn(ClientSession session, string mechanism) => LogLoggedIn(_log, NameOf(session)!, session.Host, mechanism);

    public void LoginFailed(ClientSession session, string mechanism, string reason) =>
        LogLoginFailed(_log, session.Host, mechanism, reason);

    public void TokenRejected(string why) => LogTokenRefused(_log, why);

    public void TokenAccepted(string warning) => LogTokenAccepted(_log, warning);

    /// <summary>Logs the start or end of a person's console session.</summary>
    public void ConsoleSession(string user, string? displayName, string host, string what) =>
        LogConsoleSession(_log, NameOf(user, displayName)!, host, what);

    public void ClientSecretUnusable(string problem) => LogSecretUnusable(_log, problem);

    public void LargeHeaders(string user, int bytes) => LogLargeHeaders(_log, user, bytes);

    /// <summary>An expired login is not a denial: it is how a client learns that it must renew its token.</summary>
    public void NotLoggedIn(ClientSession session, AccessTable table, string request)
    {
        if (session.FindWrongKind(table) is { } wrongKind)
        {
            Rejected(session, $"send {request}: {wrongKind}");
        }
        else if (session.Rest <= TimeSpan.Zero)
        {
            LogExpired(_log, NameOf(session)!, session.Host);
        }
        else
        {
            Rejected(session, session.User is null ? $"send {request}" : $"send {request}: the user was deleted, or its login was revoked");
        }
    }

    public void Rejected(ClientSession session, string what) => LogRefused(_log, NameOf(session) ?? Anonymous, session.Host, what);

    /// <summary>Attributes the changes of the request that starts within the returned scope to the session's user.</summary>
    public AuditScope Begin(ClientSession session) => new(this, NameOf(session), session.Host.TrimStart('/'));

    public void Changed(AuditScope by, string what) => LogAdministered(_log, by.User ?? Anonymous, by.Host, what);

    public void ChangedAccess(AuditScope by, string what) => LogChanged(_log, by.User ?? Anonymous, by.Host, what);

    private static string? NameOf(ClientSession session) => NameOf(session.User, session.Terms.DisplayName);

    private static string? NameOf(string? user, string? displayName) => displayName is null ? user : $"{user} ({displayName})";

    [LoggerMessage(1720, LogLevel.Warning, "A token was accepted, but {Warning}")]
    private static partial void LogTokenAccepted(ILogger logger, string warning);

    [LoggerMessage(1721, LogLevel.Information, "{User} at {Host} {What}")]
    private static partial void LogConsoleSession(ILogger logger, string user, string host, string what);

    [LoggerMessage(1723, LogLevel.Debug, "The login of {User} at {Host} has expired")]
    private static partial void LogExpired(ILogger logger, string user, string host);

    [LoggerMessage(1724, LogLevel.Warning, "The console session of {User} needs about {Bytes} bytes of response headers. A proxy that "
        + "allows 4,096, as nginx does by default, returns 502: set proxy_buffer_size 16k. See \"Behind a proxy\" in the manual.")]
    private static partial void LogLargeHeaders(ILogger logger, string user, int bytes);

    [LoggerMessage(1725, LogLevel.Warning, "{Problem} The previous secret stays in use. Repair the file before this node restarts.")]
    private static partial void LogSecretUnusable(ILogger logger, string problem);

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

    [LoggerMessage(1750, LogLevel.Information, "{User} at {Host} {What}")]
    private static partial void LogAdministered(ILogger logger, string user, string host, string what);
}
