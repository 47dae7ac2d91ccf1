using Walrus.Cluster;

namespace Walrus.Broker.Services;

/// <summary>The names that a hosted consumer of Walrus.Client uses for its own dead letters.</summary>
internal static class HostedLetters
{
    /// <summary>The group whose position shows which letters have been republished.</summary>
    public static CursorName RetryGroup { get; } = new("return");

    /// <summary>Returns a queue's default topic for such letters, or null if it does not exist.</summary>
    public static TopicMetadata? FindTopic(ClusterMetadata state, string topic, string group) =>
        TopicName.TryParse($"{topic}.{group}.dead", out TopicName name) ? state.FindTopic(name) : null;
}
