using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Walrus.Client.Tests;

/// <summary>Writes and reads values as the client does, without a broker.</summary>
internal sealed class JsonValues(JsonSerializerContext? context = null)
{
    private readonly RecordSerializers _serializers =
        new(new(JsonSerializerDefaults.Web) { TypeInfoResolver = context }, new Dictionary<Type, CustomSerializer>());

    public async Task<string> WriteAsync<T>(T value, RecordHeaders? headers = null) =>
        Encoding.UTF8.GetString((await _serializers.For<T>().SerializeAsync(value, new("topic", headers ?? []), default)).Span);

    public async Task<T> ReadAsync<T>(string json, RecordHeaders? headers = null) =>
        await _serializers.For<T>().DeserializeAsync(Encoding.UTF8.GetBytes(json), new("topic", headers ?? []), default);

    public async Task<TRead> SendAsync<TSent, TRead>(TSent value)
    {
        RecordHeaders headers = [];
        return await ReadAsync<TRead>(await WriteAsync(value, headers), headers);
    }

    public Task<T> RoundTripAsync<T>(T value) => SendAsync<T, T>(value);
}
