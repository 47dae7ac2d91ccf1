using System.Text.RegularExpressions;

namespace Walrus.Mirroring.Configuration;

/// <summary>Tells a Java client's properties from librdkafka's. Java ignores names that it lacks, and librdkafka rejects them.</summary>
internal static partial class PropertyDialect
{
    /// <summary>librdkafka has no property whose name starts with one of these.</summary>
    private static readonly string[] JavaPrefixes =
    [
        "sasl.jaas.", "sasl.login.", "sasl.client.", "ssl.truststore.", "ssl.keystore.type", "ssl.keystore.key",
        "ssl.keystore.certificate.", "ssl.protocol", "ssl.enabled.", "key.", "value.", "schema.registry.", "basic.auth.", "default.api.",
        "config.",
    ];

    /// <summary><paramref name="properties"/> is the result of parsing <paramref name="text"/> as Java does.</summary>
    public static bool IsJava(string text, Dictionary<string, string> properties)
    {
        if (properties.Keys.Any(IsJavaName) || properties.GetValueOrDefault(JavaClientConfig.HostCheck) is "")
        {
            return true;
        }

        if (properties.Keys.Any(LibrdkafkaNames.Own.Contains))
        {
            return false;
        }

        // A file that suits both clients is librdkafka's, so that all of its settings apply.
        return !properties.Keys.All(LibrdkafkaNames.Shared.Contains) || properties.Any(IsJavaValue) || HasJavaSyntax(text);
    }

    private static bool IsJavaName(string name) => JavaPrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal));

    private static bool IsJavaValue(KeyValuePair<string, string> property) => property.Key switch
    {
        "sasl.mechanism" => property.Value != "GSSAPI", // For any other, librdkafka would need properties of its own.
        "auto.offset.reset" => property.Value == "none" || property.Value.StartsWith("by_duration", StringComparison.Ordinal),
        "partition.assignment.strategy" => property.Value.Contains('.', StringComparison.Ordinal),
        "ssl.cipher.suites" => property.Value.StartsWith("TLS_", StringComparison.Ordinal),
        "ssl.keystore.location" => property.Value.EndsWith(".jks", StringComparison.OrdinalIgnoreCase),
        _ => false,
    };

    /// <summary>Whether a line lacks its equals sign, or all backslashes are Java's escapes, unlike those of a Windows path.</summary>
    private static bool HasJavaSyntax(string text)
    {
        string[] lines = [.. SourceProperties.SplitLines(text).Select(static line => line.Text)];
        var escaped = string.Join('\n', lines.Where(static line => line.Contains('\\', StringComparison.Ordinal)));
        var hasOnlyEscapes = escaped.Length > 0 && !Escape().Replace(escaped, "").Contains('\\', StringComparison.Ordinal);
        return hasOnlyEscapes || lines.Any(static line => SourceProperties.SplitProperty(line) is null);
    }

    [GeneratedRegex(@"\\(?:[\\:=#! \n]|u[0-9a-fA-F]{4}|\z)", RegexOptions.NonBacktracking, matchTimeoutMilliseconds: -1)]
    private static partial Regex Escape();
}
