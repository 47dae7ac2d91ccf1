using System.Text.Json;

namespace Walrus.Client;

/// <summary>A record names a type that the application does not know, or that it does not expect in this place.</summary>
internal sealed class UnhandledTypeException(string message) : JsonException(message)
{
    public static UnhandledTypeException Unknown(string name) =>
        new($"This version of the application does not know the record's type '{name}'.");

    public static UnhandledTypeException WithoutHandler(JsonTypeName named) =>
        new($"The record has the type '{named.Name}' ({named.Type.Name}), which this consumer does not handle.");
}
