namespace Walrus;

/// <content>Bounds of users, grants and logins.</content>
public static partial class Limits
{
    /// <summary>Users of a cluster. All are in every node's memory, some 300 bytes each.</summary>
    public const int UsersMax = 10_000;

    /// <summary>Grants of a cluster.</summary>
    public const int GrantsMax = 20_000;

    /// <summary>Changes to users and grants that one command may carry: Kafka's tools send some hundred at once.</summary>
    public const int AccessChangesMax = 1_000;

    /// <summary>Bytes of a user's name, and of a host that a grant names, in UTF-8.</summary>
    public const int UserNameBytesMax = 249;

    /// <summary>Rounds of PBKDF2 for a new password: some 6 ms for the side that derives the keys.</summary>
    public const int PasswordIterationsDefault = 8192;

    /// <summary>The fewest rounds that are taken (RFC 7677).</summary>
    public const int PasswordIterationsMin = 4096;

    /// <summary>The most: PLAIN makes the node do them for each login.</summary>
    public const int PasswordIterationsMax = 100_000;

    /// <summary>Bytes of a salt. What is made here has 16.</summary>
    public const int SaltBytesMax = 64;

    /// <summary>Bytes of one message of a login. Tokens are the longest.</summary>
    public const int LoginBytesMax = 32 * 1024;

    /// <summary>How far the clocks of a node and of the service that makes tokens may be apart.</summary>
    public static readonly TimeSpan TokenClockSkew = TimeSpan.FromSeconds(30);

    /// <summary>How long a client waits for the answer to a wrong password.</summary>
    public static readonly TimeSpan LoginPause = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The longest pause of a client that is above its user's bound. Longer ones come one after another, so that the connection does not look dead.
    /// </summary>
    public static readonly TimeSpan RateWaitMax = TimeSpan.FromSeconds(1);

    /// <summary>No longer used.</summary>
    [Obsolete("A password change applies to the next HTTP request.")]
    public static readonly TimeSpan HttpLoginKept = TimeSpan.FromMinutes(1);
}
