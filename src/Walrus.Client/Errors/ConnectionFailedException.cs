namespace Walrus.Client;

/// <summary>No connection to the broker could be made, so nothing was sent.</summary>
public sealed class ConnectionFailedException : WalrusException
{
    /// <summary>Creates the exception for a failed attempt to connect to <paramref name="address"/>.</summary>
    public ConnectionFailedException(ServerAddress address, string reason, Exception? innerException = null)
        : base(
            $"No connection to {address}: {reason}. Check that the broker is running, and that its --client-host and --client-port match "
                + $"this address.", innerException)
    {
        Address = address;
        Reason = reason;
    }

    /// <summary>The address of the last connection attempt.</summary>
    public ServerAddress Address { get; }

    /// <summary>The cause of the failure, as a short phrase.</summary>
    public string Reason { get; }

    /// <summary>Always true: no request was sent, and a broker may become reachable later.</summary>
    public override bool IsTransient => true;
}
