// Copies the topic "inputs" exactly once to the topic that is named after the library: "confluent" or "streamiz".
// Arguments: the library, the bootstrap servers and the instance's name. It exits after a fatal error.
#:package Streamiz.Kafka.Net@1.8.2
#:property PublishAot=false
#:property NuGetAudit=false

using Confluent.Kafka;
using Microsoft.Extensions.Logging.Abstractions;
using Streamiz.Kafka.Net;
using Streamiz.Kafka.Net.SerDes;

const int SessionMs = 6_000;
const int TransactionMs = 10_000;
(string library, string servers, string instance) = (args[0], args[1], args[2]);
if (library == "streamiz")
{
    StreamConfig<StringSerDes, StringSerDes> config = new()
    {
        ApplicationId = library,
        ClientId = instance,
        BootstrapServers = servers,
        Guarantee = ProcessingGuarantee.EXACTLY_ONCE,
        AutoOffsetReset = AutoOffsetReset.Earliest,
        SessionTimeoutMs = SessionMs,
        TransactionTimeout = TimeSpan.FromMilliseconds(TransactionMs),
        Logger = NullLoggerFactory.Instance,

        // Streamiz keeps a partly filled batch across a rebalance, and then processes its records again when they are refetched.
        MaxPollRecords = 1,
    };
    StreamBuilder builder = new();
    builder.Stream<string, string>("inputs").To(library);
    KafkaStream stream = new(builder.Build(), config);
    TaskCompletionSource failed = new();
    stream.StateChanged += (_, state) =>
    {
        if (state == KafkaStream.State.ERROR)
        {
            failed.TrySetResult();
        }
    };
    await stream.StartAsync();
    await failed.Task;
    return 1;
}

TimeSpan timeout = TimeSpan.FromSeconds(30);
using IProducer<string, string> producer = new ProducerBuilder<string, string>(
    new ProducerConfig { BootstrapServers = servers, TransactionalId = $"{library}-{instance}", TransactionTimeoutMs = TransactionMs })
        .Build();
producer.InitTransactions(timeout);
using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(new ConsumerConfig
{
    BootstrapServers = servers,
    GroupId = library,
    EnableAutoCommit = false,
    AutoOffsetReset = AutoOffsetReset.Earliest,
    SessionTimeoutMs = SessionMs,
    HeartbeatIntervalMs = 1_000,
}).Build();
consumer.Subscribe("inputs");
try
{
    while (true)
    {
        // The consumer is not polled during a transaction, so its generation is the one that got the record.
        ConsumeResult<string, string> input = consumer.Consume();
        IConsumerGroupMetadata generation = consumer.ConsumerGroupMetadata;
        producer.BeginTransaction();
        producer.Produce(library, input.Message);
        producer.SendOffsetsToTransaction([new TopicPartitionOffset(input.TopicPartition, input.Offset + 1)], generation, timeout);
        producer.CommitTransaction(timeout);
    }
}
catch (KafkaException error)
{
    Console.WriteLine(error.Message);
    Environment.Exit(1);
    return 1;
}
