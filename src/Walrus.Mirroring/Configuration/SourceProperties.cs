using System.Collections.Frozen;

namespace Walrus.Mirroring.Configuration;

/// <summary>Reads the client properties of a mirror's source, and returns them for librdkafka.</summary>
internal static class SourceProperties
{
    private const int FileCharsMax = 1024 * 1024;

    /// <summary>
    /// librdkafka's other names for the properties of a consumer. It takes the value that is set last, so under another name a property
    /// would override the mirror's own value, and be missed by the connections that librdkafka does not make.
    /// </summary>
    private static readonly FrozenDictionary<string, string> Aliases = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["metadata.broker.list"] = "bootstrap.servers",
        ["sasl.mechanisms"] = "sasl.mechanism",
        ["sasl.oauthbearer.client.credentials.client.id"] = "sasl.oauthbearer.client.id",
        ["sasl.oauthbearer.client.credentials.client.secret"] = "sasl.oauthbearer.client.secret",
        ["max.in.flight.requests.per.connection"] = "max.in.flight",
        ["fetch.message.max.bytes"] = "max.partition.fetch.bytes",
        ["topic.auto.offset.reset"] = "auto.offset.reset",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    public static async Task<Dictionary<string, string>> ReadAsync(string address, string? path, CancellationToken cancellationToken)
    {
        var text = new char[path is null ? 0 : FileCharsMax + 1];
        int length;
        try
        {
            using var reader = path is null ? TextReader.Null : new StreamReader(path);
            length = await reader.ReadBlockAsync(text, cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw Invalid(failure.Message);
        }

        if (length > FileCharsMax)
        {
            throw Invalid("the file is larger than 1 MiB");
        }

        var properties = Parse(new string(text, 0, length));
        properties["bootstrap.servers"] = address;
        return properties;
    }

    /// <summary>Parses a file of either dialect. An error never quotes a line, which could contain a password.</summary>
    public static Dictionary<string, string> Parse(string text)
    {
        var java = JavaProperties.Parse(text);
        var properties = PropertyDialect.IsJava(text, java) ? JavaClientConfig.Translate(java) : ParseLines(text);
        properties.TryAdd("client.id", "walrus-mirror");
        if (properties.GetValueOrDefault("sasl.mechanism") == "AWS_MSK_IAM")
        {
            throw Invalid(JavaClientConfig.NoIam);
        }

        return properties;
    }

    public static MirrorException Invalid(string reason) => new($"--source-config: {reason}") { IsUsage = true };

    /// <summary>Returns the trimmed lines that are neither empty nor comments.</summary>
    public static IEnumerable<(int Number, string Text)> SplitLines(string text) =>
        from line in text.ReplaceLineEndings("\n").Split('\n', StringSplitOptions.TrimEntries).Index()
        where line.Item is not ([] or ['#' or '!', ..])
        select (line.Index + 1, line.Item);

    /// <summary>Returns null unless the line is NAME=VALUE. librdkafka has no escapes, so a backslash is part of the value.</summary>
    public static (string Name, string Value)? SplitProperty(string line)
    {
        if (line.Split('=', 2, StringSplitOptions.TrimEntries) is not [[_, ..] name, var value])
        {
            return null;
        }

        return name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_') ? (name, value) : null;
    }

    private static Dictionary<string, string> ParseLines(string text)
    {
        var properties = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (number, line) in SplitLines(text))
        {
            var (name, value) = SplitProperty(line) ?? throw Invalid($"line {number} is not NAME=VALUE");
            properties[Aliases.GetValueOrDefault(name, name)] = value;
        }

        return properties;
    }
}
