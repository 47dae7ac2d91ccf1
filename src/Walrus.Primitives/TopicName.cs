using System.Diagnostics.CodeAnalysis;

namespace Walrus;

/// <summary>
/// A case-sensitive topic name: 1 to 249 UTF-8 bytes without white space or control characters. The embedded storage engine accepts only
/// legal Kafka topic names.
/// </summary>
public readonly record struct TopicName
{
    private const string InternalPrefix = "__";
    private const string ReservedPrefix = "__walrus_";

    private readonly string? _value;

    /// <summary>Checks and wraps <paramref name="value"/>.</summary>
    /// <exception cref="ArgumentException">The name is invalid. Use <see cref="TryParse"/> for untrusted input.</exception>
    public TopicName(string value) => _value = NameRules.IsName(value)
        ? value
        : throw new ArgumentException($"'{value}' is not a valid topic name: use {NameRules.NameRule}.", nameof(value));

    /// <summary>The name as a string. Empty only for the <c>default</c> instance, which is not a valid name.</summary>
    public string Value => _value ?? string.Empty;

    /// <summary>True if the name begins with <c>__</c>. The storage engine uses such topics for internal records.</summary>
    public bool IsInternal => Value.StartsWith(InternalPrefix, StringComparison.Ordinal);

    /// <summary>
    /// True if the name begins with <c>__walrus_</c>. Such names are reserved for Walrus's own topics, and clients may not use them.
    /// </summary>
    public bool IsReserved => Value.StartsWith(ReservedPrefix, StringComparison.Ordinal);

    /// <summary>
    /// True for a legal Kafka topic name: 1 to 249 characters from <c>[a-zA-Z0-9._-]</c>, except the names <c>.</c> and <c>..</c>. The
    /// embedded engine accepts only these names.
    /// </summary>
    public bool IsPlain => NameRules.IsPlain(Value);

    /// <summary>
    /// Parses a name. Returns false if <paramref name="value"/> is not a valid topic name. Names of internal topics are accepted; check
    /// <see cref="IsInternal"/> to reject them.
    /// </summary>
    public static bool TryParse([NotNullWhen(true)] string? value, out TopicName name)
    {
        bool isValid = NameRules.IsName(value);
        name = isValid ? new TopicName(value!) : default;
        return isValid;
    }

    /// <summary>The name itself.</summary>
    public override string ToString() => Value;
}
