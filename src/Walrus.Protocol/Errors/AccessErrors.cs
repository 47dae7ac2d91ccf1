namespace Walrus.Protocol;

/// <summary>What clients are answered about logins and rights, without the <c>ERR </c> before it.</summary>
public static class AccessErrors
{
    /// <summary>AUTH without a word behind it.</summary>
    public const string AuthRequiresMechanism = "AUTH requires a mechanism";

    /// <summary>AUTH with something else than one message in base64.</summary>
    public const string AuthRequiresBase64 = "AUTH requires one message in base64";

    /// <summary>A message longer than <see cref="Limits.LoginBytesMax"/>.</summary>
    public const string LoginTooLong = "the message of the login is too long";

    /// <summary>The cluster serves only clients that log in. Begins all answers to those that have not.</summary>
    public const string NotAuthenticated = "not authenticated";

    /// <summary>Which of the two was wrong is not told.</summary>
    public const string WrongNameOrPassword = "wrong name or password";

    /// <summary>PLAIN and tokens would show the secret to everything on the way.</summary>
    public const string NeedsTls = "this connection has no TLS: use SCRAM-SHA-512, or connect with TLS";

    /// <summary>As <see cref="NotAuthenticated"/>, with what to do.</summary>
    public const string LogIn = NotAuthenticated + ": log in with AUTH; walrus-cli does so with --user NAME";

    /// <summary>A client without TLS at a node that wants it.</summary>
    public const string TakesTlsOnly = "this port takes TLS only: connect with TLS, walrus-cli with --ca FILE";

    /// <summary>A mechanism that the node does not have.</summary>
    public static string UnknownMechanism(IEnumerable<string> offered) => $"unknown mechanism; there are {string.Join(", ", offered)}";

    /// <summary>A change that makes no sense.</summary>
    public static string InvalidAccess(string reason) => "invalid access: " + reason;

    /// <summary><c>shop may not write to topic orders</c> and its like. Also said of a topic that does not exist.</summary>
    /// <param name="user">The user; null for a client that has not logged in.</param>
    /// <param name="what">What it may not do.</param>
    public static string MayNot(string? user, string what) => user is null ? LogIn : $"{user} may not {what}";
}
