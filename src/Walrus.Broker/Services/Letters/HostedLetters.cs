using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>Where Walrus.Client before 0.4 stored the dead letters that it wrote itself.</summary>
internal static class HostedLetters
{
    /// <summary>The group whose position shows which letters that client has republished.</summary>
    public static CursorName RetryGroup { get; } = new("return");

    /// <summary>Returns a queue's default topic for such letters, or null if it does not exist.</summary>
    public static TopicMetadata? FindTopic(ClusterMetadata state, string topic, string group) =>
        TopicName.TryParse($"{topic}.{group}.dead", out TopicName name) ? state.FindTopic(name) : null;
}
