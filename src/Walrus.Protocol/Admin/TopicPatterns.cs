using System.IO.Enumeration;

namespace Walrus.Protocol;

/// <summary>Selects the topics of a mirror by name. In a pattern, <c>*</c> matches any text.</summary>
internal static class TopicPatterns
{
    /// <summary>The topics of brokers and schema registries match only a pattern that starts with an underscore.</summary>
    public static bool Match(IEnumerable<string> patterns, string topic)
    {
        bool isInternal = topic is "_schemas" or ['_', '_', ..] || topic.StartsWith("_confluent", StringComparison.Ordinal);
        return patterns.Any(pattern =>
            (!isInternal || pattern is ['_', ..]) && FileSystemName.MatchesSimpleExpression(pattern, topic, ignoreCase: false));
    }
}
