namespace Walrus.Broker.Tests;

/// <summary>An entry in words that tests can compare: bytes as hexadecimal digits, "none" for null.</summary>
internal sealed record SomeEntry(string Value, string Key, string Headers)
{
    public const string None = "none";

    public static SomeEntry Of(
        ReadOnlyMemory<byte>? value,
        ReadOnlyMemory<byte>? key = null,
        IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>?>>? headers = null) =>
        new(Words(value), Words(key), string.Join(", ", (headers ?? []).Select(header => $"{header.Key}={Words(header.Value)}")));

    /// <summary>As text commands show it: the value only, and null as empty.</summary>
    public SomeEntry AsText() => new(Value == None ? "" : Value, None, "");

    private static string Words(ReadOnlyMemory<byte>? bytes) => bytes is { } some ? Convert.ToHexString(some.Span) : None;
}
