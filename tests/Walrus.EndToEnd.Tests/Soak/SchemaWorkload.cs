using Avro;
using Avro.Generic;
using Confluent.Kafka;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using Walrus.EndToEnd.Tests.Kafka.Moving;

namespace Walrus.EndToEnd.Tests.Soak;

/// <summary>Writes Avro records to a topic that requires a schema. The schema keeps evolving.</summary>
internal sealed class SchemaWorkload(Site site, SoakLog log) : ISoakWorkload
{
    private const int RecordsPerVersion = 20;

    private volatile int _acknowledged;

    public string Topic => "typed";

    public long Progress => _acknowledged;

    private SerializationContext Context => new(MessageComponentType.Value, Topic);

    public Task CreateAsync() => site.CreateTopicAsync(Topic, "confluent.value.schema.validation=true");

    public async Task RunAsync(CancellationToken stop)
    {
        using CachedSchemaRegistryClient registry = site.ConnectToRegistry();
        using IProducer<int, byte[]> producer = site.CreateProducer<byte[]>();
        AvroSerializer<GenericRecord> serializer = new(registry);
        await Pace.RepeatAsync(TimeSpan.FromSeconds(1), WriteAsync, stop);

        async Task WriteAsync()
        {
            try
            {
                byte[] value = await serializer.SerializeAsync(RecordOf(_acknowledged), Context);
                await producer.ProduceAsync(Topic, new() { Key = _acknowledged, Value = value }, CancellationToken.None);
                _acknowledged++;
            }
            catch (HttpRequestException error) when (error is not SchemaRegistryException { ErrorCode: < 50_000 })
            {
                log.Note($"A schema registration is repeated: {error.Message}");
            }
        }
    }

    public Func<Site, Task> Checkpoint()
    {
        int acknowledged = _acknowledged;
        return async target =>
        {
            var records = CountingApplication.Read<int, byte[]>(target.Kafka, Topic);
            RecordAudit.Check(Topic, records.ConvertAll(static record => (record.Partition, (long)record.Key)), acknowledged);
            using CachedSchemaRegistryClient registry = target.ConnectToRegistry();
            AvroDeserializer<GenericRecord> deserializer = new(registry);
            foreach ((_, _, int number, byte[] value) in records)
            {
                (await deserializer.DeserializeAsync(value, isNull: false, Context)).ShouldBe(RecordOf(number));
            }
        };
    }

    private static GenericRecord RecordOf(int number)
    {
        string field = $"field{number / RecordsPerVersion}";
        GenericRecord record = new((RecordSchema)Avro.Schema.Parse(
            $$"""{"type":"record","name":"Reading","fields":[{"name":"{{field}}","type":"int","default":0}]}"""));
        record.Add(field, number);
        return record;
    }
}
