namespace Walrus.Security;

/// <summary>The server's side of PLAIN (RFC 4616): name and password in one message, checked against the stored keys. Only for connections with TLS.</summary>
/// <param name="find">The stored keys.</param>
/// <param name="decoy">Keys that no password has: an unknown name takes as long as a wrong password.</param>
public sealed class PlainServer(CredentialLookup find, ScramCredential decoy) : ILoginExchange
{
    private bool _isOver;

    /// <inheritdoc/>
    public LoginStep Next(ReadOnlySpan<byte> message)
    {
        bool isFirst = !_isOver;
        _isOver = true;
        return isFirst && Parse(message) is var (user, password) && IsRight(user, password)
            ? new LoginStep(LoginState.Done, [], user)
            : LoginStep.Failed;
    }

    /// <summary>Parses the message. Null when it is malformed or requests another user's identity.</summary>
    public static (string User, string Password)? Parse(ReadOnlySpan<byte> message) =>
        ScramText.Read(message)?.Split('\0') is [var identity, { Length: > 0 } user, { Length: > 0 } password]
        && (identity.Length == 0 || identity == user)
            ? (user, password)
            : null;

    /// <summary>Whether it is the user's password.</summary>
    public bool IsRight(string user, string password)
    {
        ScramCredential? credential = find(user, ScramMechanism.Sha256) ?? find(user, ScramMechanism.Sha512);
        return (credential ?? decoy).Matches(password) && credential is not null;
    }
}
