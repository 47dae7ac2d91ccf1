using System.Collections.Concurrent;
using System.Text.Json;

namespace Walrus.Client;

/// <summary>Selects each type's serializer: the application's, none for text and bytes, and otherwise JSON. Thread-safe.</summary>
internal sealed class RecordSerializers
{
    private readonly ConcurrentDictionary<Type, object> _byType;
    private readonly Dictionary<Type, CustomSerializer> _custom;
    private readonly JsonContracts _json;

    public RecordSerializers(JsonSerializerOptions json, IReadOnlyDictionary<Type, CustomSerializer> custom)
    {
        _json = new(json);
        _custom = new(custom);
        _byType = new(custom.Select(static one => KeyValuePair.Create(one.Key, one.Value.Typed)));
        Add<string>(static text => RecordText.Strict.GetBytes(text), static data => RecordText.Strict.GetString(data.Span));
        Add<byte[]>(static bytes => bytes, static data => data.ToArray());
        Add<ReadOnlyMemory<byte>>(static bytes => bytes, static data => data);
        Add<Memory<byte>>(static bytes => bytes, static data => data.ToArray());
        Add<ArraySegment<byte>>(static bytes => bytes, static data => data.ToArray());
    }

    /// <summary>Throws if reflection is disabled and no JSON context has the type.</summary>
    public IRecordSerializer<T> For<T>() =>
        (IRecordSerializer<T>)_byType.GetOrAdd(typeof(T), static (_, all) => new JsonRecordSerializer<T>(all._json, all._custom), this);

    /// <summary>Returns the names of the types that are related to <typeparamref name="T"/>, or null if it is not stored as JSON.</summary>
    public JsonTypeNames? NamesOf<T>() => (For<T>() as JsonRecordSerializer<T>)?.Names;

    /// <summary>Returns the default for a tombstone.</summary>
    /// <exception cref="RecordDeserializationException">The value is invalid.</exception>
    public async ValueTask<T> DeserializeAsync<T>(
        ReadOnlyMemory<byte>? value, RecordContext context, RecordPosition position, CancellationToken cancellationToken)
    {
        IRecordSerializer<T> serializer = For<T>();
        if (value is not { } data)
        {
            return default!;
        }

        try
        {
            return await serializer.DeserializeAsync(data, context, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception invalid) when (invalid is not (HttpRequestException or TimeoutException or OperationCanceledException))
        {
            throw new RecordDeserializationException(context.Topic, position, typeof(T), invalid);
        }
    }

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
