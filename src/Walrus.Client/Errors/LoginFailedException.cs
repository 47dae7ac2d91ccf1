namespace Walrus.Client;

/// <summary>The broker did not let the client in: a wrong name or password, or it is not the broker that the client trusts. Nothing was sent.</summary>
public sealed class LoginFailedException : WalrusException
{
    /// <summary>Says where and why.</summary>
    /// <param name="address">The broker.</param>
    /// <param name="reason">Why, as half a sentence.</param>
    /// <param name="innerException">What TLS said, if it was that.</param>
    public LoginFailedException(ServerAddress address, string reason, Exception? innerException = null)
        : base($"Login failed at {address}: {reason}.", innerException) => Reason = reason;

    /// <summary>Why, as half a sentence.</summary>
    public string Reason { get; }

    /// <summary>False: the same login fails again.</summary>
    public override bool IsTransient => false;
}
