using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>Selects each type's serializer: the application's, none for text and bytes, and otherwise JSON. Thread-safe.</summary>
internal sealed class RecordSerializers
{
    private readonly ConcurrentDictionary<Type, object> _byType;
    private readonly JsonSerializerOptions _json;

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Trimming turns IsReflectionEnabledByDefault off.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Native AOT turns IsReflectionEnabledByDefault off.")]
    public RecordSerializers(JsonSerializerOptions json, IReadOnlyDictionary<Type, object> custom)
    {
        IJsonTypeInfoResolver? reflection = JsonSerializer.IsReflectionEnabledByDefault ? new DefaultJsonTypeInfoResolver() : null;
        _json = new(json) { TypeInfoResolver = JsonTypeInfoResolver.Combine(json.TypeInfoResolver, reflection) };
        _json.MakeReadOnly();
        _byType = new(custom);
        Add<string>(static text => RecordText.Strict.GetBytes(text), static data => RecordText.Strict.GetString(data.Span));
        Add<byte[]>(static bytes => bytes, static data => data.ToArray());
        Add<ReadOnlyMemory<byte>>(static bytes => bytes, static data => data);
        Add<Memory<byte>>(static bytes => bytes, static data => data.ToArray());
        Add<ArraySegment<byte>>(static bytes => bytes, static data => data.ToArray());
    }

    /// <summary>Throws if reflection is disabled and no JSON context has the type.</summary>
    public IRecordSerializer<T> For<T>() =>
        (IRecordSerializer<T>)_byType.GetOrAdd(typeof(T), static (_, json) => CreateJson<T>(json), _json);

    /// <summary>Returns the default for a tombstone.</summary>
    /// <exception cref="RecordDeserializationException">The value is invalid.</exception>
    public async ValueTask<T> DeserializeAsync<T>(
        ReadOnlyMemory<byte>? value, RecordContext context, RecordPosition position, CancellationToken cancellationToken)
    {
        IRecordSerializer<T> serializer = For<T>();
        try
        {
            return value is { } data ? await serializer.DeserializeAsync(data, context, cancellationToken).ConfigureAwait(false) : default!;
        }
        catch (Exception invalid) when (invalid is not (HttpRequestException or TimeoutException or OperationCanceledException))
        {
            throw new RecordDeserializationException(context.Topic, position, typeof(T), invalid);
        }
    }

    private static BuiltIn<T> CreateJson<T>(JsonSerializerOptions json) =>
        default(T) is ITuple && !json.IncludeFields
            ? throw new InvalidOperationException($"The tuple {typeof(T)} would be stored as {{}}. Use a record, or set IncludeFields.")
        : json.TryGetTypeInfo(typeof(T), out JsonTypeInfo? found) && found is JsonTypeInfo<T> type
            ? new BuiltIn<T>(
                value => JsonSerializer.SerializeToUtf8Bytes(value, type),
                data => JsonSerializer.Deserialize(WithoutByteOrderMark(data.Span), type) ?? throw new JsonException("The JSON is null."))
            : throw new InvalidOperationException(
                $"{typeof(T)} has no JSON metadata, and reflection is disabled. Add [JsonSerializable(typeof({typeof(T).Name}))] to a "
                    + "JsonSerializerContext, and register that with AddJsonContext or in WalrusOptions.Json.");

    private static ReadOnlySpan<byte> WithoutByteOrderMark(ReadOnlySpan<byte> json) =>
        json.StartsWith(Encoding.UTF8.Preamble) ? json[Encoding.UTF8.Preamble.Length..] : json;

    private void Add<T>(Func<T, ReadOnlyMemory<byte>> write, Func<ReadOnlyMemory<byte>, T> read) =>
        _byType.TryAdd(typeof(T), new BuiltIn<T>(write, read));

    private sealed class BuiltIn<T>(Func<T, ReadOnlyMemory<byte>> write, Func<ReadOnlyMemory<byte>, T> read) : IRecordSerializer<T>
    {
        public ValueTask<ReadOnlyMemory<byte>> SerializeAsync(T value, RecordContext context, CancellationToken cancellationToken) =>
            new(write(value));

        public ValueTask<T> DeserializeAsync(ReadOnlyMemory<byte> data, RecordContext context, CancellationToken cancellationToken) =>
            new(read(data));
    }
}
