using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>The topic does not exist. Create it with <see cref="WalrusClient.RegisterAsync"/>.</summary>
public sealed class UnknownTopicException : ServerErrorException
{
    internal const string Start = "unknown topic ";

    /// <summary>Creates the exception for <paramref name="topic"/>.</summary>
    public UnknownTopicException(string topic)
        : base(Start + topic, ServerErrorCode.UnknownTopic) => Topic = topic;

    /// <summary>The topic's name.</summary>
    public string Topic { get; }
}
