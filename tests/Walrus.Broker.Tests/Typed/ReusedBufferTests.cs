using Walrus.Client;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Typed;

/// <summary>A record holds the bytes that the caller passed, although the caller overwrites them before it awaits the call.</summary>
public sealed class ReusedBufferTests : TypedClientFixture
{
    private const int Count = 100;

    private readonly byte[] _buffer = new byte[1];

    private static IEnumerable<byte> Numbers => Enumerable.Range(0, Count).Select(static number => (byte)number);

    [Fact]
    public async Task TypedCalls_WithEachKindOfBuffer_StoreTheirBytes()
    {
        await Task.WhenAll(Fill().Select(number => (number % 4) switch
        {
            0 => Connection.Producer.ProduceAsync(Topic, Record(_buffer)),
            1 => Connection.Producer.ProduceAsync(Topic, Record<Memory<byte>>(_buffer)),
            2 => Connection.Producer.ProduceAsync(Topic, Record<ReadOnlyMemory<byte>>(_buffer)),
            _ => Connection.Producer.ProduceAsync(Topic, Record<ArraySegment<byte>>(_buffer)),
        })).Soon();

        await CheckRecordsAsync();
    }

    [Fact]
    public async Task TypedBatch_WhoseEnumerationReusesABuffer_StoresEachRecord()
    {
        await Connection.Producer.ProduceBatchAsync(Topic, Fill().Select(_ => Record(_buffer))).Soon();

        await CheckRecordsAsync();
    }

    [Fact]
    public async Task TypedCalls_ThatWaitForASerializerAndTheirTurn_StoreTheirBytes()
    {
        TaskCompletionSource released = Signal();
        WalrusOptions options = new() { ConnectionString = Server.Address };
        options.AddSerializer(new ByteSerializer(_ => released.Task));
        await using WalrusConnection slow = new(options);
        Task calls = Task.WhenAll(Fill().Select(number => number % 2 == 0
            ? slow.Producer.ProduceAsync(Topic, Record<int>(number))
            : slow.Producer.ProduceAsync(Topic, Record(_buffer))));

        released.SetResult();
        await calls.Soon();

        await CheckRecordsAsync();
    }

    [Fact]
    public async Task TypedCalls_ThatWaitForBufferSpace_StoreTheirBytes()
    {
        byte[] large = new byte[500_000];

        await Task.WhenAll(Fill().Select(number =>
        {
            large[0] = number;
            return Connection.Producer.ProduceAsync(Topic, Record(large));
        })).Soon();

        await CheckRecordsAsync();
    }

    [Fact]
    public async Task TypedCalls_WhoseSerializerReusesABuffer_StoreTheirBytes()
    {
        WalrusOptions options = new() { ConnectionString = Server.Address };
        options.AddSerializer(new ReusingSerializer());
        await using WalrusConnection reusing = new(options);

        await Task.WhenAll(Numbers.Select(number =>
            reusing.Producer.ProduceAsync(Topic, new ProducerRecord<int>(null, number) { KeyBytes = new[] { number } }))).Soon();

        await CheckRecordsAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task UntypedPuts_OfEntries_StoreTheirBytes(bool isIdempotent)
    {
        await Connection.Admin.CreateTopicAsync(Topic);
        await using WalrusProducer producer = new(new WalrusProducerOptions { Servers = [ServerAddress.Parse(Server.Address)] });
        await using WalrusClient client = Connect(Server.Address);
        EntryData entry = new(_buffer) { Key = _buffer, Headers = [new("copy", _buffer)] };

        await Task.WhenAll(Fill().Select(_ => isIdempotent ? (Task)producer.PutAsync(Topic, entry) : client.PutAsync(Topic, entry))).Soon();

        await CheckRecordsAsync();
    }

    [Theory]
    [InlineData("producer")]
    [InlineData("client")]
    [InlineData("batch")]
    public async Task UntypedPuts_OfValues_StoreTheirBytes(string path)
    {
        await Connection.Admin.CreateTopicAsync(Topic);
        await using WalrusProducer producer = new(new WalrusProducerOptions { Servers = [ServerAddress.Parse(Server.Address)] });
        await using WalrusClient client = Connect(Server.Address);

        await Task.WhenAll(Fill().Select(_ => path switch
        {
            "producer" => producer.PutAsync(Topic, _buffer),
            "client" => client.PutAsync(Topic, _buffer).AsTask(),
            _ => client.PutBatchAsync(Topic, [_buffer]),
        })).Soon();

        (await ReadAsync<byte[]>()).Select(static record => record.Value[0]).ShouldBe(Numbers);
    }

    /// <summary>Writes each number to the buffer before it returns the number.</summary>
    private IEnumerable<byte> Fill() => Numbers.Select(number => _buffer[0] = number);

    private ProducerRecord<T> Record<T>(T value) => new(null, value) { KeyBytes = _buffer, Headers = { { "copy", _buffer } } };

    private async Task CheckRecordsAsync() => (await ReadAsync<byte[]>())
        .Select(static record => (record.KeyBytes!.Value.Span[0], record.Value[0], record.Headers.GetBytes("copy")!.Value.Span[0]))
        .ShouldBe(Numbers.Select(static number => (number, number, number)));

    private sealed class ReusingSerializer : IRecordSerializer<int>
    {
        private readonly byte[] _output = new byte[1];

        public ValueTask<ReadOnlyMemory<byte>> SerializeAsync(int value, RecordContext context, CancellationToken cancellationToken)
        {
            _output[0] = (byte)value;
            context.Headers.Add("copy", _output);
            return new(_output);
        }

        public ValueTask<int> DeserializeAsync(ReadOnlyMemory<byte> data, RecordContext context, CancellationToken cancellationToken) =>
            new(data.Span[0]);
    }
}
