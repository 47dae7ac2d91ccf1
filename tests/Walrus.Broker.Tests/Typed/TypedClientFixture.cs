using Walrus.Broker.Tests.Queues;
using Walrus.Client;

namespace Walrus.Broker.Tests.Typed;

/// <summary>A broker without topics and a connection, for each test.</summary>
public abstract class TypedClientFixture : IAsyncLifetime
{
    protected WalrusBroker Server { get; private set; } = null!;

    protected WalrusConnection Connection { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Server = await WalrusBroker.StartAsync();
        Connection = new(Server.Address);
    }

    public async ValueTask DisposeAsync()
    {
        await Connection.DisposeAsync();
        await Server.DisposeAsync();
    }

    protected static TaskCompletionSource Signal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    protected Task ProduceAsync<T>(params T[] values) =>
        Connection.Producer.ProduceBatchAsync(Jobs.Topic, values.Select(static value => new ProducerRecord<T>("key", value)));

    protected Task<List<TopicRecord<T>>> ReadAsync<T>(string topic = Jobs.Topic, ReaderOptions? options = null) =>
        Connection.Reader.ReadAsync<T>(topic, options).ToListAsync().Soon();

    protected sealed record Job(string Name);

    /// <summary>Stores a number as one byte, after awaiting a callback.</summary>
    protected sealed class ByteSerializer(Func<int, Task> before) : IRecordSerializer<int>
    {
        public async ValueTask<ReadOnlyMemory<byte>> SerializeAsync(int value, RecordContext context, CancellationToken cancellationToken)
        {
            await before(value);
            context.Headers["format"] = "byte";
            return new[] { (byte)value };
        }

        public async ValueTask<int> DeserializeAsync(ReadOnlyMemory<byte> data, RecordContext context, CancellationToken cancellationToken)
        {
            await before(data.Span[0]);
            return data.Span[0];
        }
    }
}
