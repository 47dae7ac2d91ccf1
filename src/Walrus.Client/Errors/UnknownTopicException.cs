using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>There is no topic of that name: it was not registered yet, or was deleted. <see cref="WalrusClient.RegisterAsync"/> makes it.</summary>
public sealed class UnknownTopicException : ServerErrorException
{
    internal const string Start = "unknown topic ";

    /// <summary>Names the topic.</summary>
    /// <param name="topic">Its name.</param>
    public UnknownTopicException(string topic)
        : base(Start + topic, ServerErrorCode.UnknownTopic) => Topic = topic;

    /// <summary>The topic's name.</summary>
    public string Topic { get; }
}
