using System.Diagnostics.CodeAnalysis;

namespace Walrus;

/// <summary>
/// The key of a small durable value that a store keeps in addition to its topics. It has 1 to 249 characters from <c>[a-zA-Z0-9._-]</c> and
/// is not <c>.</c> or <c>..</c>. Names are compared byte for byte.
/// </summary>
public readonly record struct ValueName
{
    private readonly string? _value;

    /// <summary>Checks and wraps <paramref name="value"/>.</summary>
    /// <exception cref="ArgumentException">The name is invalid. Use <see cref="TryParse"/> for untrusted input.</exception>
    public ValueName(string value) => _value = NameRules.IsPlain(value)
        ? value
        : throw new ArgumentException(
            $"'{value}' is not a valid value name. Use 1 to {NameRules.CharsMax} ASCII letters, digits, '.', '_' or '-'. "
                + "The names '.' and '..' are reserved.",
            nameof(value));

    /// <summary>The name as a string. Empty only for the <c>default</c> instance, which is not a valid name.</summary>
    public string Value => _value ?? string.Empty;

    /// <summary>Parses a name. Returns false if <paramref name="value"/> is not a valid name.</summary>
    public static bool TryParse([NotNullWhen(true)] string? value, out ValueName name)
    {
        bool isValid = NameRules.IsPlain(value);
        name = isValid ? new ValueName(value!) : default;
        return isValid;
    }

    /// <summary>The name itself.</summary>
    public override string ToString() => Value;
}
