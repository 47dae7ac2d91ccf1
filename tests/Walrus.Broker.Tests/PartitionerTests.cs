using System.Text;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.Broker.Tests;

public sealed class PartitionerTests
{
    private const string Topic = "orders";

    [Theory]
    [InlineData(Partitioner.Murmur2, Confluent.Kafka.Partitioner.Murmur2Random)]
    [InlineData(Partitioner.Crc32, Confluent.Kafka.Partitioner.ConsistentRandom)]
    public async Task ClusterDefault_AfterARestart_PlacesKeysLikeTheKafkaClient(Partitioner ours, Confluent.Kafka.Partitioner theirs)
    {
        using TempDirectory data = new();
        WalrusBrokerOptions options = new() { DataDirectory = data.Path };
        await using (WalrusBroker first = await WalrusBroker.StartAsync(options))
        {
            await using WalrusClient admin = new(new WalrusClientOptions { Address = first.Address });
            await admin.SetDefaultsAsync(new SettingsPatch { Partitioner = new(ours) });
            await admin.CreateTopicAsync(Topic, 7);
        }

        await using WalrusBroker broker = await WalrusBroker.StartAsync(options);
        await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
        using IProducer<string, string> producer =
            new ProducerBuilder<string, string>(new ProducerConfig { BootstrapServers = broker.Address, Partitioner = theirs }).Build();
        foreach (string key in Enumerable.Range(0, 20).Select(static number => $"customer-{number}"))
        {
            DeliveryResult<string, string> kafka = await producer.ProduceAsync(Topic, new() { Key = key, Value = "" });
            ProducedEntry? native = await client.PutAsync(Topic, new EntryData("") { Key = Encoding.UTF8.GetBytes(key) });
            native!.Value.Partition.ShouldBe(kafka.Partition.Value, key);
        }
    }

    [Fact]
    public async Task TopicSetting_InABackup_IsRestored()
    {
        using TempDirectory backups = new();
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
        await client.CreateTopicAsync(Topic, 2, new SettingsPatch { Partitioner = new(Partitioner.Murmur2) });

        await WalrusCli.RunAsync("backup", backups.Path, "--addr", broker.Address);
        await WalrusCli.RunAsync("restore", backups.Path, Topic, "--as", "copy", "--addr", broker.Address);

        (await client.DescribeAsync("copy")).Settings.Partitioner.ShouldBe("murmur2");
    }
}
