namespace Walrus.Client;

/// <summary>Authentication failed, or the client does not trust the broker's certificate. No request was sent.</summary>
public sealed class LoginFailedException : WalrusException
{
    /// <summary>Creates the exception for a failed login at <paramref name="address"/>.</summary>
    public LoginFailedException(ServerAddress address, string reason, Exception? innerException = null)
        : base($"Login failed at {address}: {reason}.", innerException) => Reason = reason;

    /// <summary>The cause of the failure, as a short phrase.</summary>
    public string Reason { get; }

    /// <summary>Always false: retrying with the same credentials and certificates would fail again.</summary>
    public override bool IsTransient => false;
}
