using System.Collections;
using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>Stores a <see cref="ReadOnlyCollection{T}"/>, which System.Text.Json cannot read, as an array of its items.</summary>
[RequiresDynamicCode("It creates generic types.")]
[RequiresUnreferencedCode("It calls a constructor by reflection.")]
internal sealed class JsonReadOnlyListConverter : JsonConverter<IList>
{
    public override bool CanConvert(Type typeToConvert) =>
        typeToConvert.IsGenericType && typeToConvert.GetGenericTypeDefinition() == typeof(ReadOnlyCollection<>);

    public override IList? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        (IList?)Activator.CreateInstance(typeToConvert, JsonSerializer.Deserialize(ref reader, ListOf(typeToConvert, options)));

    public override void Write(Utf8JsonWriter writer, IList value, JsonSerializerOptions options)
    {
        Type type = JsonTypeNames.SelfAndAncestors(value.GetType()).First(CanConvert);
        if (JsonCollectionCheck.FindProblem(type, value.GetType()) is { } problem)
        {
            throw new InvalidOperationException(problem);
        }

        JsonSerializer.Serialize(writer, value, ListOf(type, options));
    }

    private static JsonTypeInfo ListOf(Type collection, JsonSerializerOptions options) =>
        options.GetTypeInfo(typeof(IList<>).MakeGenericType(collection.GenericTypeArguments));
}
