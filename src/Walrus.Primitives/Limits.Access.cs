namespace Walrus;

/// <content>Limits for users, ACLs and authentication.</content>
public static partial class Limits
{
    /// <summary>Maximum users per cluster. Each takes about 300 bytes on every node.</summary>
    public const int UsersMax = 10_000;

    /// <summary>Maximum ACL entries per cluster.</summary>
    public const int GrantsMax = 20_000;

    /// <summary>Maximum user and ACL changes per command.</summary>
    public const int AccessChangesMax = 1_000;

    /// <summary>Maximum UTF-8 length of a user name or ACL host.</summary>
    public const int UserNameBytesMax = 249;

    /// <summary>Default PBKDF2 iteration count. Hashing a password with it takes about 6 ms.</summary>
    public const int PasswordIterationsDefault = 8192;

    /// <summary>Minimum PBKDF2 iteration count (RFC 7677).</summary>
    public const int PasswordIterationsMin = 4096;

    /// <summary>Maximum PBKDF2 iteration count. With SASL/PLAIN, the broker pays this cost at every login.</summary>
    public const int PasswordIterationsMax = 100_000;

    /// <summary>Maximum salt length. Generated salts have 16 bytes.</summary>
    public const int SaltBytesMax = 64;

    /// <summary>Maximum size of an authentication message.</summary>
    public const int LoginBytesMax = 32 * 1024;

    /// <summary>Allowed clock skew between a node and the token issuer.</summary>
    public static readonly TimeSpan TokenClockSkew = TimeSpan.FromSeconds(30);

    /// <summary>Delay before the response to a failed authentication.</summary>
    public static readonly TimeSpan LoginPause = TimeSpan.FromMilliseconds(100);

    /// <summary>Maximum single throttle delay. Longer delays are split so that the connection does not appear dead.</summary>
    public static readonly TimeSpan RateWaitMax = TimeSpan.FromSeconds(1);

    /// <summary>Has no effect. Kept for source compatibility.</summary>
    [Obsolete("This limit has no effect: a password change applies to the next HTTP request.")]
    public static readonly TimeSpan HttpLoginKept = TimeSpan.FromMinutes(1);
}
