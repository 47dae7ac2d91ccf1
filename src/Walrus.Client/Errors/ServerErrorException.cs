using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// The broker answered <c>ERR</c>: it understood and refused. Nothing was done; when the broker itself does not know that, this is only the cause of an
/// <see cref="OutcomeUnknownException"/>.
/// </summary>
public class ServerErrorException : WalrusException
{
    /// <summary>Wraps an answer.</summary>
    /// <param name="message">The broker's text, without the <c>ERR </c> before it.</param>
    public ServerErrorException(string message)
        : base(message)
    {
        Code = ServerErrors.Classify(Message);
    }

    private protected ServerErrorException(string message, ServerErrorCode code)
        : base(message)
    {
        Code = code;
    }

    /// <summary>The kind of error. Branch on this code instead of the message text.</summary>
    public ServerErrorCode Code { get; }

    /// <summary>The exception for an answer: a more exact one where there is one.</summary>
    internal static ServerErrorException Of(string message) =>
        ServerErrors.Classify(message) == ServerErrorCode.UnknownTopic ? new UnknownTopicException(message[UnknownTopicException.Start.Length..]) : new ServerErrorException(message);

    /// <summary>
    /// True when the broker says that it cannot do it at the moment: there is no leader, or it serves too many connections. Otherwise the same request is
    /// refused again, until an operator registers the topic, makes room, and so on.
    /// </summary>
    public override bool IsTransient => Code is ServerErrorCode.Unavailable or ServerErrorCode.TooManyConnections;
}
