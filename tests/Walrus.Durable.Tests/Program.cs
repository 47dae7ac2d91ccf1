using System.Globalization;
using Confluent.Kafka;
using Walrus.Cluster;
using Walrus.Durable.Kafka;
using Xunit.Runner.InProc.SystemConsole;

namespace Walrus.Durable.Tests;

/// <summary>
/// A process that puts numbers, for tests that kill it; or Kafka brokers that librdkafka mocks, which end with their standard input.
/// </summary>
internal static class Program
{
    private const int AtOnce = 200;

    /// <summary>
    /// Longer than a broker looks for the leader of a partition: a request of a killed program may be carried out until then.
    /// </summary>
    private static readonly TimeSpan LateMax = ClusterTimeouts.RouteWaitMax + TimeSpan.FromSeconds(2);

    public static async Task<int> Main(string[] arguments)
    {
        switch (arguments)
        {
            case ["mock"]:
                await MockAsync();
                return 0;
            case ["walrus" or "kafka", string address, string directory, string count]:
                await PutAsync(arguments[0], address, directory, long.Parse(count, CultureInfo.InvariantCulture));
                return 0;
            default:
                return await ConsoleRunner.Run(arguments);
        }
    }

    /// <summary>Goes on where the one before was killed, and ends when everything has arrived.</summary>
    private static async Task PutAsync(string protocol, string address, string directory, long count)
    {
        DurableProducerOptions options = new() { Directory = directory, Address = address };
        await using DurableProducer producer = protocol == "kafka"
            ? await DurableKafka.OpenAsync(
                options,
                new ClientConfig { BootstrapServers = address },
                KafkaTimeouts.Default with { LateMax = LateMax },
                CancellationToken.None)
            : await DurableProducer.OpenAsync(options);
        Console.WriteLine("begins");
        while (producer.Next < count)
        {
            await Task.WhenAll(Enumerable.Range(0, (int)Math.Min(AtOnce, count - producer.Next)).Select(_ => PutNextAsync(producer)));
        }

        await producer.FlushAsync();
        Console.WriteLine("ends");

        static Task PutNextAsync(DurableProducer producer) => producer.PutAsync("numbers", "x").AsTask();
    }

    private static async Task MockAsync()
    {
        using IProducer<Null, string> mock =
            new ProducerBuilder<Null, string>(new Dictionary<string, string> { ["test.mock.num.brokers"] = "1" }).Build();
        using IAdminClient admin = new DependentAdminClientBuilder(mock.Handle).Build();
        BrokerMetadata broker = admin.GetMetadata(TimeSpan.FromSeconds(10)).Brokers.Single();
        Console.WriteLine($"{broker.Host}:{broker.Port}");
        _ = await Console.In.ReadToEndAsync();
    }
}
