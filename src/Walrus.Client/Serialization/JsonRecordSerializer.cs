using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>
/// Stores values as JSON. It writes a value by its runtime type, with the name that a base type lists for it. It reads no value that names
/// a type other than <typeparamref name="T"/> or one derived from it. Thread-safe.
/// </summary>
internal sealed class JsonRecordSerializer<T> : IRecordSerializer<T>
{
    private readonly ConcurrentDictionary<Type, JsonTypeInfo> _contracts = [];
    private readonly JsonSerializerOptions _json;
    private readonly IReadOnlyDictionary<Type, CustomSerializer> _custom;
    private readonly JsonTypeInfo<T> _declared;

    /// <summary>Throws if reflection is disabled and no JSON context has the type.</summary>
    public JsonRecordSerializer(JsonSerializerOptions json, IReadOnlyDictionary<Type, CustomSerializer> custom)
    {
        _json = json;
        _custom = custom;
        _declared = (JsonTypeInfo<T>)ContractOf(typeof(T));
        Names = JsonTypeNames.Of(typeof(T), json);
    }

    public JsonTypeNames Names { get; }

    public ValueTask<ReadOnlyMemory<byte>> SerializeAsync(T value, RecordContext context, CancellationToken cancellationToken)
    {
        // A collection or a type with a converter is written as it is declared.
        if (_declared.Kind != JsonTypeInfoKind.Object && typeof(T) != typeof(object))
        {
            return new(JsonSerializer.SerializeToUtf8Bytes(value, _declared));
        }

        Type actual = value!.GetType();
        if (_declared is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null }
            && _custom.TryGetValue(actual, out CustomSerializer? own))
        {
            return own.SerializeAsync(value, context, cancellationToken);
        }

        JsonTypeInfo contract = _contracts.GetOrAdd(actual, static (type, self) => self.ChooseContract(type), this);
        return new(JsonSerializer.SerializeToUtf8Bytes(value, contract));
    }

    public ValueTask<T> DeserializeAsync(ReadOnlyMemory<byte> data, RecordContext context, CancellationToken cancellationToken)
    {
        ReadOnlySpan<byte> json = JsonTypeNames.WithoutByteOrderMark(data.Span);
        JsonTypeName? named = Names.Find(json);
        if (named is not null && !named.Type.IsAssignableTo(typeof(T)))
        {
            throw UnhandledTypeException.WithoutHandler(named);
        }

        JsonTypeInfo contract = named is null ? _declared : named.Contract ?? ContractOf(named.Type);
        object value = JsonSerializer.Deserialize(json, contract) ?? throw new JsonException("The JSON is null.");
        return new((T)value);
    }

    private static InvalidOperationException WithoutMetadata(Type type) => new(
        $"{type} has no JSON metadata, and reflection is disabled. Add [JsonSerializable(typeof({type.Name}))] to a "
            + "JsonSerializerContext, and register that with AddJsonContext or in WalrusOptions.Json.");

    private JsonTypeInfo ContractOf(Type type) =>
        _json.TryGetTypeInfo(type, out JsonTypeInfo? contract) ? contract : throw WithoutMetadata(type);

    private JsonTypeInfo ChooseContract(Type actual)
    {
        JsonTypeName[] names = [.. JsonTypeNames.Of(actual, _json).All.Where(named => named.Type == actual)];
        if (Array.Exists(names, static named => named.Base == typeof(T)))
        {
            return _declared;
        }

        if (names is not [var first, ..])
        {
            // A polymorphic contract throws for a type that it does not list.
            return _declared.PolymorphismOptions is null ? ContractOf(actual) : _declared;
        }

        if (Array.Find(names, named => (named.Property, named.Name) != (first.Property, first.Name)) is { } other)
        {
            throw new InvalidOperationException(
                $"{actual} is named '{first.Name}' by {first.Base.Name} and '{other.Name}' by {other.Base.Name}. "
                    + $"Choose one, as in ProduceAsync<{first.Base.Name}>.");
        }

        return first.Contract ?? throw WithoutMetadata(first.Base);
    }
}
