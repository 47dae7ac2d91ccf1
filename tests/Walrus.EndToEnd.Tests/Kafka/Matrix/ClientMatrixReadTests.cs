using Walrus.Client;
using Walrus.Testing;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>Each client reads every kind of batch that Walrus creates or rewrites, from the start and from within batches.</summary>
[Trait("Run", "long")]
[Trait("Part", "kafka-matrix")]
[Collection(nameof(Matrix))]
public sealed class ClientMatrixReadTests(WalrusTopicSet walrus, KafkaTopicSet kafka, ITestOutputHelper output)
    : IClassFixture<WalrusTopicSet>, IClassFixture<KafkaTopicSet>
{
    public static TheoryData<string> Clients => MatrixClient.Names;

    [Theory]
    [MemberData(nameof(Clients))]
    public async Task Client_OnEveryKindOfBatch_DeliversWhatItDeliversOnKafka(string client) =>
        await CheckAsync(MatrixClient.Require(client), await walrus.GetAsync());

    [Theory]
    [MemberData(nameof(Clients))]
    public async Task Client_OnApacheKafka_MeetsTheSameExpectations(string client)
    {
        Skip.IfMissing(ShareProgram.Missing);
        await CheckAsync(MatrixClient.Require(client), await kafka.GetAsync());
    }

    [Fact]
    public async Task TypedReader_OnEveryKindOfBatch_DeliversTheCommittedRecords()
    {
        foreach (StoredTopic topic in await walrus.GetAsync())
        {
            await using WalrusConnection connection = new(topic.Servers);
            foreach (long start in TopicWriter.StartOffsets.Where(start => start <= topic.Committed[^1].Offset))
            {
                ClientRecord[] expected = [.. topic.Committed.Where(record => record.Offset >= start)];
                StartPosition position = StartPosition.FromOffsets(new Dictionary<int, long> { [0] = start });

                List<ClientRecord> toEnd = await Read(follow: false).ToListAsync().Soon();
                List<ClientRecord> followed = await Read(follow: true).Take(expected.Length).ToListAsync().Soon();

                toEnd.ShouldBe(expected, ignoreOrder: false, $"{topic.Name} from offset {start}");
                followed.ShouldBe(expected, ignoreOrder: false, $"{topic.Name}, followed from offset {start}");

                IAsyncEnumerable<ClientRecord> Read(bool follow) =>
                    connection.Reader.ReadAsync<string>(topic.Name, new() { Start = position, Follow = follow }).Select(ClientRecord.Of);
            }
        }
    }

    [Fact]
    public async Task TypedQueueConsumer_OnEveryKindOfBatch_DeliversAndFinishesTheCommittedRecords()
    {
        foreach (StoredTopic topic in await walrus.GetAsync())
        {
            await using WalrusConnection connection = new(topic.Servers);
            string group = $"typed.{topic.Name}";

            List<ClientRecord> delivered = await connection.Consumer.ReceiveAsync<string>(topic.Name, group)
                .Select(Accept).Take(topic.Committed.Count).ToListAsync().Soon();

            delivered.ShouldBe(topic.Committed, ignoreOrder: false, topic.Name);
            await Wait.UntilAsync(async () =>
                (await connection.Admin.GroupAsync(topic.Name, group)).Partitions[0].Position > topic.Committed[^1].Offset);
        }

        static ClientRecord Accept(QueueRecord<string> record)
        {
            record.Accept();
            return ClientRecord.Of(record);
        }
    }

    private async Task CheckAsync(MatrixClient client, StoredTopic[] topics)
    {
        using TempDirectory folder = new();
        await using ClientDriver driver = await client.StartAsync(client.Name, folder.Path);
        (string Id, StoredTopic Topic, long Start)[] reads =
        [
            .. from topic in topics
               where client.Codecs.Contains(topic.Codec)
               from start in TopicWriter.StartOffsets
               where start <= topic.Committed[^1].Offset
               select ($"{string.Concat(client.Name.Where(char.IsAsciiLetter))}.{topic.Name}.{start}", topic, start),
        ];
        Array.ForEach(reads, read => driver.Read(read.Id, read.Topic.Servers, read.Topic.Name, read.Start));

        // After a timeout, the differences name the consumers that are behind.
        await Wait.UntilAsync(() => reads.All(read => driver.DeliveredBy(read.Id).Contains(read.Topic.Committed[^1])))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        output.WriteLine($"{client.Name} {driver.Version} ran {reads.Length} consumers");
        reads.Select(read => read.Topic.FindDifference(client, read.Start, [.. driver.DeliveredBy(read.Id)])).OfType<string>()
            .ShouldBeEmpty(driver.Log);
    }
}
