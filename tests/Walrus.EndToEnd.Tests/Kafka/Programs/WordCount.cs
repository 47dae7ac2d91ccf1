// A Streamiz application that counts the words of the topic "lines", and prints its table whenever that changes.
// StreamizTests builds it outside the solution, so that the other tests do not download RocksDB.
#:package Streamiz.Kafka.Net@1.8.2
#:property PublishAot=false
#:property NuGetAudit=false

using Confluent.Kafka;
using Microsoft.Extensions.Logging.Abstractions;
using Streamiz.Kafka.Net;
using Streamiz.Kafka.Net.SerDes;
using Streamiz.Kafka.Net.State;
using Streamiz.Kafka.Net.Table;

StreamConfig<StringSerDes, StringSerDes> config = new()
{
    ApplicationId = "count",
    BootstrapServers = args[0],
    StateDir = args[1],
    AutoOffsetReset = AutoOffsetReset.Earliest,
    ReplicationFactor = 3,
    CommitIntervalMs = 200,
    SessionTimeoutMs = 6_000,
    Logger = NullLoggerFactory.Instance,
};
StreamBuilder builder = new();
builder.Stream<string, string>("lines")
    .FlatMapValues((line, _) => line.Split(' '))
    .GroupBy((_, word, _) => word)
    .Count(RocksDb.As<string, long>("words").WithKeySerdes<StringSerDes>().WithValueSerdes<Int64SerDes>());
using KafkaStream stream = new(builder.Build(), config);
await stream.StartAsync();

// The test creates a file to stop the application.
using PeriodicTimer poll = new(TimeSpan.FromMilliseconds(200));
for (string printed = ""; !File.Exists(args[2]); await poll.WaitForNextTickAsync())
{
    try
    {
        string table = string.Join(
            ' ',
            stream.Store(StoreQueryParameters.FromNameAndType("words", QueryableStoreTypes.KeyValueStore<string, long>())).All()
                .Select(word => $"{word.Key}={word.Value}").Order(StringComparer.Ordinal));
        if (table != printed)
        {
            Console.WriteLine(printed = table);
        }
    }
    catch (Exception notReady) when (notReady.GetType().Namespace == "Streamiz.Kafka.Net.Errors")
    {
        // The store cannot be queried while it is restored.
    }
}
