using System.Diagnostics.CodeAnalysis;

namespace Walrus;

/// <summary>
/// The name of a small durable value that a store keeps beside its topics: 1 to 249 of <c>[a-zA-Z0-9._-]</c>, not <c>.</c> or <c>..</c>.
/// Compared byte for byte.
/// </summary>
public readonly record struct ValueName
{
    private readonly string? _value;

    /// <summary>Checks and wraps <paramref name="value"/>.</summary>
    /// <exception cref="ArgumentException">The name is invalid. Use <see cref="TryParse"/> for untrusted input.</exception>
    public ValueName(string value) => _value = NameRules.IsPlain(value)
        ? value
        : throw new ArgumentException(
            $"'{value}' is not a valid value name. Use 1 to {Limits.NameCharsMax} ASCII letters, digits, '.', '_' or '-'. "
                + "The names '.' and '..' are reserved.",
            nameof(value));

    /// <summary>The name; empty only for <c>default</c>, which no value has.</summary>
    public string Value => _value ?? string.Empty;

    /// <summary>False when <paramref name="value"/> is not a value's name.</summary>
    public static bool TryParse([NotNullWhen(true)] string? value, out ValueName name)
    {
        bool isValid = NameRules.IsPlain(value);
        name = isValid ? new ValueName(value!) : default;
        return isValid;
    }

    /// <summary>The name itself.</summary>
    public override string ToString() => Value;
}
