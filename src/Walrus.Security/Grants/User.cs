using System.Collections.Immutable;

namespace Walrus.Security;

/// <summary>Which credentials of an outside authority log a user in. A password works with each. See <see cref="LoginPolicy"/>.</summary>
public enum LoginBy : byte
{
    /// <summary>Neither, unless a flag of the node allows it.</summary>
    Password = 0,

    /// <summary>A client certificate, but no token.</summary>
    Certificate = 1,

    /// <summary>A token, but no client certificate.</summary>
    Token = 2,
}

/// <summary>A user that can log in.</summary>
/// <param name="Name">
/// The name: up to <see cref="NameBytesMax"/> bytes without colons or control characters, and not <c>*</c>.
/// </param>
public sealed record User(string Name)
{
    /// <summary>Maximum UTF-8 length of a user name or ACL host.</summary>
    public const int NameBytesMax = 249;

    /// <summary>
    /// The user's password credentials, newest first, at most one per SCRAM mechanism. Empty if the user logs in only with certificates or
    /// tokens.
    /// </summary>
    public ImmutableArray<ScramCredential> Credentials { get; init; } = [];

    /// <summary>True for administrators, who may do everything.</summary>
    public bool IsAdministrator { get; init; }

    /// <summary>Whether certificates or tokens can have this user's name.</summary>
    public LoginBy LoginBy { get; init; }

    /// <summary>The user's produce quota per node, in bytes per second. Null means unlimited.</summary>
    public long? SentBytesMax { get; init; }

    /// <summary>The user's fetch quota per node, in bytes per second. Null means unlimited.</summary>
    public long? ReceivedBytesMax { get; init; }

    /// <summary>The credential that was set last. Passwords sent in clear text are checked against it.</summary>
    public ScramCredential? NewestCredential => Credentials.FirstOrDefault();

    /// <summary>
    /// The access table version in which this user was created or lost its last credential. Logins made before that version are invalid.
    /// The value only concerns this process's connections, so it is neither persisted nor included in equality.
    /// </summary>
    internal long LoginsValidFrom { get; init; }

    /// <summary>Whether the name, credentials and quotas are valid.</summary>
    public bool IsValid =>
        Grant.IsText(Name) && Name != Grant.Any && !Name.Contains(':', StringComparison.Ordinal)
        && LoginBy <= LoginBy.Token
        && Credentials.All(credential => credential.IsValid)
        && Credentials.Select(credential => credential.Mechanism).Distinct().Count() == Credentials.Length
        && SentBytesMax is null or (> 0 and <= Offset.NumberMax)
        && ReceivedBytesMax is null or (> 0 and <= Offset.NumberMax);

    /// <summary>Returns the credential for a SCRAM mechanism, or null.</summary>
    public ScramCredential? Find(ScramMechanism mechanism) => Credentials.FirstOrDefault(credential => credential.Mechanism == mechanism);

    /// <summary>Replaces the credential of one mechanism and makes it the newest.</summary>
    public User With(ScramCredential credential) =>
        this with { Credentials = [credential, .. Credentials.Where(other => other.Mechanism != credential.Mechanism)] };

    /// <inheritdoc/>
    public bool Equals(User? other) =>
        other is not null && Name == other.Name && IsAdministrator == other.IsAdministrator && SentBytesMax == other.SentBytesMax
        && ReceivedBytesMax == other.ReceivedBytesMax && LoginBy == other.LoginBy
        && Credentials.SequenceEqual(other.Credentials);

    /// <inheritdoc/>
    public override int GetHashCode() => Name.GetHashCode(StringComparison.Ordinal);
}
