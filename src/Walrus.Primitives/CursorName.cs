using System.Diagnostics.CodeAnalysis;

namespace Walrus;

/// <summary>
/// The case-sensitive name of a cursor (a stored consumer position): 1 to 249 UTF-8 bytes without white space or control characters. The
/// embedded storage engine accepts only names that are also legal Kafka topic names.
/// </summary>
public readonly record struct CursorName
{
    private readonly string? _value;

    /// <summary>Checks and wraps <paramref name="value"/>.</summary>
    /// <exception cref="ArgumentException">The name is invalid. Use <see cref="TryParse"/> for untrusted input.</exception>
    public CursorName(string value) => _value = NameRules.IsName(value)
        ? value
        : throw new ArgumentException($"'{value}' is not a valid cursor name: use {NameRules.NameRule}.", nameof(value));

    /// <summary>The name as a string. Empty only for the <c>default</c> instance, which is not a valid name.</summary>
    public string Value => _value ?? string.Empty;

    /// <summary>
    /// The name of the consumer position that the native protocol's GET command advances. Each topic has one, shared by all clients.
    /// </summary>
    public static CursorName Shared { get; } = new("shared");

    /// <summary>
    /// True if the name has 1 to 249 characters from <c>[a-zA-Z0-9._-]</c> and is not <c>.</c> or <c>..</c>. The embedded engine
    /// accepts only these names.
    /// </summary>
    public bool IsPlain => NameRules.IsPlain(Value);

    /// <summary>Parses a name. Returns false if <paramref name="value"/> is not a valid cursor name.</summary>
    public static bool TryParse([NotNullWhen(true)] string? value, out CursorName name)
    {
        bool isValid = NameRules.IsName(value);
        name = isValid ? new CursorName(value!) : default;
        return isValid;
    }

    /// <summary>The name itself.</summary>
    public override string ToString() => Value;
}
