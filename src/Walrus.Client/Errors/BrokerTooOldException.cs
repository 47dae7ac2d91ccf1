using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// The broker is older than release 0.3, so the request was not sent. Only the commands of the original Walrus work with such a broker.
/// </summary>
public sealed class BrokerTooOldException : ServerErrorException
{
    /// <summary>Creates the exception.</summary>
    public BrokerTooOldException()
        : base(
            "The broker is older than release 0.3, the oldest that this client supports. Upgrade the brokers first.",
            ServerErrorCode.UnknownCommand)
    {
    }
}
