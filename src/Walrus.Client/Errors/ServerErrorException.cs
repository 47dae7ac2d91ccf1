using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// The broker rejected the request with an <c>ERR</c> response. If the broker reports an unknown outcome, this exception is wrapped in an
/// <see cref="OutcomeUnknownException"/>.
/// </summary>
public class ServerErrorException : WalrusException
{
    /// <summary>Creates the exception from the broker's message, without the <c>ERR </c> prefix.</summary>
    public ServerErrorException(string message)
        : base(message)
    {
        Code = ServerErrors.Classify(message ?? string.Empty);
    }

    private protected ServerErrorException(string message, ServerErrorCode code)
        : base(message)
    {
        Code = code;
    }

    /// <summary>The kind of error. Branch on this code instead of the message text.</summary>
    public ServerErrorCode Code { get; }

    /// <summary>Creates the most specific exception type for an error response.</summary>
    internal static ServerErrorException Of(string message) =>
        ServerErrors.Classify(message) == ServerErrorCode.UnknownTopic
            ? new UnknownTopicException(message[UnknownTopicException.Start.Length..])
            : new ServerErrorException(message);

    /// <summary>True if the cluster is temporarily unavailable or the broker is at its connection limit.</summary>
    public override bool IsTransient =>
        Code is ServerErrorCode.Unavailable or ServerErrorCode.TooManyConnections or ServerErrorCode.OpenTransaction;
}
