using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>
/// Stores values as JSON. It writes a value by its runtime type and with that type's name, and only if a handler would get an equal one.
/// It reads no value that names a type other than <typeparamref name="T"/> or one derived from it. Thread-safe.
/// </summary>
internal sealed class JsonRecordSerializer<T> : IRecordSerializer<T>
{
    private readonly ConcurrentDictionary<Type, Choice> _choices = [];
    private readonly JsonContracts _json;
    private readonly JsonReadBack _readBack;
    private readonly IReadOnlyDictionary<Type, CustomSerializer> _custom;
    private readonly JsonTypeInfo<T> _declared;

    /// <summary>Throws if reflection is disabled and no JSON context has the type.</summary>
    public JsonRecordSerializer(JsonContracts json, IReadOnlyDictionary<Type, CustomSerializer> custom)
    {
        _json = json;
        _readBack = new JsonReadBack(json.Comparers);
        _custom = custom;
        _declared = (JsonTypeInfo<T>)ContractOf(typeof(T));
        Names = JsonTypeNames.Of(typeof(T), json);
    }

    public JsonTypeNames Names { get; }

    public ValueTask<ReadOnlyMemory<byte>> SerializeAsync(T value, RecordContext context, CancellationToken cancellationToken)
    {
        Type actual = JsonMembers.WithoutProxy(value!.GetType());
        if (_declared is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null }
            && _custom.TryGetValue(actual, out CustomSerializer? own))
        {
            return own.SerializeAsync(value, context, cancellationToken);
        }

        Choice choice = _choices.GetOrAdd(actual, static (type, self) => self.Choose(type), this);

        // JSON that is passed on keeps the name in its headers. Any other value replaces a name that was copied from another record.
        if (value is JsonElement or JsonDocument or JsonNode)
        {
            return new(JsonContracts.Write(value, choice.Contract));
        }

        byte[] json = _readBack.Write(value, choice.Contract);
        SetName(context.Headers, NameOfCase(value, choice.Contract) ?? choice.Name);
        return new(json);
    }

    public ValueTask<T> DeserializeAsync(ReadOnlyMemory<byte> data, RecordContext context, CancellationToken cancellationToken)
    {
        ReadOnlySpan<byte> json = JsonTypeNames.WithoutByteOrderMark(data.Span);
        JsonTypeName? named = Names.Find(json, context.Headers[RecordTypeNameAttribute.Header]);
        if (named is not null && !named.Type.IsAssignableTo(typeof(T)))
        {
            throw UnhandledTypeException.WithoutHandler(named);
        }

        JsonTypeInfo contract = named is null ? _declared : named.Contract ?? ContractOf(named.Type);
        object value = JsonSerializer.Deserialize(json, contract) ?? throw new JsonException("The JSON is null.");
        return new((T)value);
    }

    private static string? NameOfCase(object value, JsonTypeInfo contract) =>
        contract is { Kind: JsonTypeInfoKind.Union, UnionDeconstructor: { } deconstruct } && deconstruct(value).Item1 is { } caseType
            ? ClassNames.Declared(caseType).FirstOrDefault()
            : null;

    private static void SetName(RecordHeaders headers, string? name)
    {
        if (name is null)
        {
            headers.Remove(RecordTypeNameAttribute.Header);
        }
        else
        {
            headers[RecordTypeNameAttribute.Header] = name;
        }
    }

    private static InvalidOperationException WithoutMetadata(Type type) => new(
        $"{type} has no JSON metadata, and reflection is disabled. Add [JsonSerializable(typeof({type.Name}))] to a "
            + "JsonSerializerContext, and register that with AddJsonContext or in WalrusOptions.Json.");

    /// <summary>Returns whether a base type lists a type without a name, or accepts types that it does not list.</summary>
    private static bool AllowsUnnamed(JsonTypeName family, Type actual)
    {
        if (family.Contract?.PolymorphismOptions is { } options)
        {
            return options.UnknownDerivedTypeHandling != JsonUnknownDerivedTypeHandling.FailSerialization
                || options.DerivedTypes.Any(derived => derived.DerivedType == actual);
        }

        return family.Base.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false).Any(derived => derived.DerivedType == actual);
    }

    private JsonTypeInfo ContractOf(Type type) => _json.Find(type) ?? throw WithoutMetadata(type);

    private Choice Choose(Type actual)
    {
        // A collection or a type with a converter is written as it is declared.
        bool isAsDeclared = _declared.Kind != JsonTypeInfoKind.Object && typeof(T) != typeof(object);
        JsonTypeInfo contract = isAsDeclared ? _declared : ChooseContract(actual);
        string? name = ClassNames.Of(isAsDeclared ? typeof(T) : actual, _json).FirstOrDefault();
        return new(contract, contract.Kind == JsonTypeInfoKind.Union ? null : name);
    }

    private JsonTypeInfo ChooseContract(Type actual)
    {
        IReadOnlyList<JsonTypeName> related = JsonTypeNames.Of(actual, _json).All;
        JsonTypeName[] names = [.. related.Where(named => named.Type == actual)];
        if (names.Length > 0)
        {
            return ChooseNamed(actual, names);
        }

        if (JsonClosedTypes.IsClosed(typeof(T)) && related.Count == 0)
        {
            throw new NotSupportedException(
                $"A handler of {typeof(T).Name} could not read its case {actual.Name}. List the case with [JsonDerivedType], or add it to "
                    + "your JsonSerializerContext.");
        }

        // A handler of the base type could never read this value.
        if (related.FirstOrDefault(named => named.Base != actual && !AllowsUnnamed(named, actual)) is { } family)
        {
            throw new NotSupportedException(
                $"{family.Base.Name} does not list {actual}, so the record would not name its type. "
                    + $"Add [JsonDerivedType(typeof({actual.Name}), \"NAME\")] to {family.Base.Name}.");
        }

        return ContractOf(actual);
    }

    private JsonTypeInfo ChooseNamed(Type actual, JsonTypeName[] names)
    {
        if (Array.Exists(names, static named => named.Base == typeof(T)))
        {
            return _declared;
        }

        JsonTypeName first = names[0];
        if (Array.Find(names, named => (named.Property, named.Name) != (first.Property, first.Name)) is { } other)
        {
            throw new InvalidOperationException(
                $"{actual} is named '{first.Name}' by {first.Base.Name} and '{other.Name}' by {other.Base.Name}. "
                    + $"Choose one, as in ProduceAsync<{first.Base.Name}>.");
        }

        return first.Contract ?? throw WithoutMetadata(first.Base);
    }

    private readonly record struct Choice(JsonTypeInfo Contract, string? Name);
}
