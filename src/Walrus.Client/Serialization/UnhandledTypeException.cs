using System.Text.Json;

namespace Walrus.Client;

/// <summary>A record names a type that the application does not know, or that it does not expect in this place.</summary>
internal sealed class UnhandledTypeException(string message) : JsonException(message)
{
    private const int NameCharsShown = 100;

    /// <summary>The name, if the application does not know it. A newer instance may.</summary>
    public string? UnknownName { get; private init; }

    public static UnhandledTypeException Unknown(string name)
    {
        name = name[..Math.Min(name.Length, NameCharsShown)];
        return new($"This version of the application does not know the record's type '{name}'. If that is another name of a class, "
            + $"add [RecordTypeName(\"{name}\")] to the class. If it is a subtype, list it with [JsonDerivedType].")
        {
            UnknownName = name,
        };
    }

    public static UnhandledTypeException WithoutHandler(JsonTypeName named) =>
        new($"The record has the type '{named.Name}' ({named.Type.Name}), which this consumer does not handle.");
}
