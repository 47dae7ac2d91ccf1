using Confluent.Kafka;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using Walrus.Client;

namespace Walrus.Samples.Recipes;

// <readme>
internal sealed class AvroRecordSerializer<T>(ISchemaRegistryClient registry) : IRecordSerializer<T>
{
    private readonly AvroSerializer<T> _writer = new(registry);
    private readonly AvroDeserializer<T> _reader = new(registry);

    public async ValueTask<ReadOnlyMemory<byte>> SerializeAsync(T value, RecordContext context, CancellationToken cancellationToken) =>
        await _writer.SerializeAsync(value, new(MessageComponentType.Value, context.Topic)).WaitAsync(cancellationToken);

    public async ValueTask<T> DeserializeAsync(ReadOnlyMemory<byte> data, RecordContext context, CancellationToken cancellationToken) =>
        await _reader.DeserializeAsync(data, isNull: false, new(MessageComponentType.Value, context.Topic)).WaitAsync(cancellationToken);
}
// </readme>
