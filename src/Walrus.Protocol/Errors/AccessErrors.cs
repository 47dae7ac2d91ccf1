namespace Walrus.Protocol;

/// <summary>Authentication and authorization error messages, without the <c>ERR </c> prefix.</summary>
internal static class AccessErrors
{
    /// <summary>AUTH has no mechanism argument.</summary>
    public const string AuthRequiresMechanism = "AUTH requires a mechanism";

    /// <summary>The AUTH message is not a single base64 token.</summary>
    public const string AuthRequiresBase64 = "AUTH requires one message in base64";

    /// <summary>The AUTH message is longer than 32 KiB.</summary>
    public const string LoginTooLong = "the message of the login is too long";

    /// <summary>The prefix of all errors for clients that must log in first.</summary>
    public const string NotAuthenticated = "not authenticated";

    /// <summary>The login failed. The message does not reveal whether the user exists.</summary>
    public const string WrongNameOrPassword = "wrong name or password";

    /// <summary>The prefix of all errors for a rejected token.</summary>
    public const string InvalidToken = "invalid_token";

    /// <summary>PLAIN and token logins require TLS, because they send the secret.</summary>
    public const string NeedsTls = "this connection has no TLS: use SCRAM-SHA-512, or connect with TLS";

    /// <summary><see cref="NotAuthenticated"/> with login instructions.</summary>
    public const string LogIn = NotAuthenticated + ": log in with AUTH; walrus-cli does so with --user NAME";

    /// <summary>A plaintext client connected to a TLS-only port.</summary>
    public const string TakesTlsOnly = "this port takes TLS only: connect with TLS, walrus-cli with --ca FILE";

    /// <summary>The node does not offer the requested SASL mechanism.</summary>
    public static string UnknownMechanism(IEnumerable<string> offered) =>
        $"unknown mechanism; the supported mechanisms are {string.Join(", ", offered)}";

    /// <summary>The ACCESS change is invalid.</summary>
    public static string InvalidAccess(string reason) => "invalid access: " + reason;

    /// <summary>
    /// An authorization error, such as <c>shop may not write to topic orders</c>. It does not reveal whether the topic exists. A null user
    /// yields <see cref="LogIn"/>.
    /// </summary>
    public static string MayNot(string? user, string what) => user is null ? LogIn : $"{user} may not {what}";
}
