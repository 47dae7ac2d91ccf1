namespace Walrus.Security;

/// <summary>The server side of SASL PLAIN (RFC 4616). Use it only on secure connections.</summary>
/// <param name="find">Looks up stored credentials.</param>
/// <param name="decoy">A dummy credential that is verified for unknown users, so that timing does not reveal which users exist.</param>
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

    /// <summary>
    /// Parses a PLAIN message. Returns null if it is malformed, or if its authorization identity differs from the user name.
    /// </summary>
    public static (string User, string Password)? Parse(ReadOnlySpan<byte> message) =>
        ScramText.Read(message)?.Split('\0') is [var identity, { Length: > 0 } user, { Length: > 0 } password]
        && (identity.Length == 0 || identity == user)
            ? (user, password)
            : null;

    /// <summary>Verifies a user's password.</summary>
    public bool IsRight(string user, string password)
    {
        ScramCredential? credential = find(user, ScramMechanism.Sha256) ?? find(user, ScramMechanism.Sha512);
        return (credential ?? decoy).Matches(password) && credential is not null;
    }
}
