using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>The JSON metadata of record values: the application's, with public fields and with checks for lost data. Thread-safe.</summary>
/// <remarks>
/// With <see cref="JsonSerializerOptions.IncludeFields"/>, System.Text.Json rejects a type whose field has the name of a property, before
/// a modifier could remove the field. A value that contains such a type uses a second set of options, which adds the fields one by one.
/// </remarks>
internal sealed class JsonContracts
{
    private readonly JsonSerializerOptions _fallback;

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Trimming turns IsReflectionEnabledByDefault off.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Native AOT turns IsReflectionEnabledByDefault off.")]
    public JsonContracts(JsonSerializerOptions json)
    {
        IJsonTypeInfoResolver? reflection = JsonSerializer.IsReflectionEnabledByDefault ? new DefaultJsonTypeInfoResolver() : null;
        IJsonTypeInfoResolver resolver = JsonTypeInfoResolver.Combine(json.TypeInfoResolver, reflection);
        if (json.IncludeFields)
        {
            Options = Complete(json, resolver, includesFields: true);
            _fallback = Options;
            return;
        }

        Options = Complete(json, new FieldResolver(resolver), includesFields: true);
        _fallback = Complete(json, resolver.WithAddedModifier(JsonFields.AddTo), includesFields: false);
    }

    public JsonSerializerOptions Options { get; }

    public JsonComparers Comparers { get; } = new();

    /// <summary>Returns null if reflection is disabled and no JSON context has the type.</summary>
    public JsonTypeInfo? Find(Type type)
    {
        try
        {
            return Find(type, Options);
        }
        catch (RejectedTypeException)
        {
            return Find(type, _fallback);
        }
    }

    public static byte[] Write(object? value, JsonTypeInfo contract)
    {
        try
        {
            return JsonSerializer.SerializeToUtf8Bytes(value, contract);
        }
        catch (SocketException unreadable)
        {
            // A property of IPAddress throws this, with a message that names no type.
            throw new InvalidOperationException(
                $"{contract.Type} has a member such as an IPAddress, which has no JSON form. Store it as a string, add a JsonConverter to "
                    + "WalrusOptions.Json, or add [JsonIgnore] to it.",
                unreadable);
        }
    }

    private static JsonTypeInfo? Find(Type type, JsonSerializerOptions options) =>
        options.TryGetTypeInfo(type, out JsonTypeInfo? contract) ? contract : null;

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Trimming turns IsReflectionEnabledByDefault off.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Native AOT turns IsReflectionEnabledByDefault off.")]
    private JsonSerializerOptions Complete(JsonSerializerOptions json, IJsonTypeInfoResolver resolver, bool includesFields)
    {
        JsonSerializerOptions options = new(json)
        {
            TypeInfoResolver = resolver
                .WithAddedModifier(new JsonClosedTypes(resolver).AddTo)
                .WithAddedModifier(new JsonSetters(resolver).AddTo)
                .WithAddedModifier(Comparers.AddTo)
                .WithAddedModifier(JsonLossCheck.AddTo)
                .WithAddedModifier(JsonUnionCheck.AddTo),
            IncludeFields = includesFields,
            AllowOutOfOrderMetadataProperties = true, // Other producers need not write $type first.
        };
        options.Converters.Add(new JsonObjectConverter()); // An earlier converter of the application takes precedence.
        if (JsonSerializer.IsReflectionEnabledByDefault && options.ReferenceHandler is null)
        {
            options.Converters.Add(new JsonReadOnlyListConverter());
        }

        options.MakeReadOnly();
        return options;
    }

    private sealed class RejectedTypeException(InvalidOperationException cause) : InvalidOperationException(cause.Message, cause);

    private sealed class FieldResolver(IJsonTypeInfoResolver inner) : IJsonTypeInfoResolver
    {
        public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options)
        {
            try
            {
                JsonTypeInfo? contract = inner.GetTypeInfo(type, options);
                if (contract is not null)
                {
                    JsonFields.RemoveNonData(contract);
                }

                return contract;
            }
            catch (InvalidOperationException rejected)
            {
                throw new RejectedTypeException(rejected);
            }
        }
    }
}
