using Walrus.Testing;
using Xunit.Abstractions;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>Each client reads every kind of batch that Walrus creates or rewrites, from the start and from within batches.</summary>
[Trait("Run", "long")]
[Collection(nameof(Matrix))]
public sealed class ClientMatrixReadTests(WalrusTopicSet walrus, KafkaTopicSet kafka, ITestOutputHelper output)
    : IClassFixture<WalrusTopicSet>, IClassFixture<KafkaTopicSet>
{
    public static TheoryData<string> Clients => MatrixClient.Names;

    [SkippableTheory]
    [MemberData(nameof(Clients))]
    public async Task Client_OnEveryKindOfBatch_DeliversWhatItDeliversOnKafka(string client) =>
        await CheckAsync(MatrixClient.Require(client), await walrus.GetAsync());

    [SkippableTheory]
    [MemberData(nameof(Clients))]
    public async Task Client_OnApacheKafka_MeetsTheSameExpectations(string client)
    {
        Skip.If(ShareProgram.Missing is not null, ShareProgram.Missing);
        await CheckAsync(MatrixClient.Require(client), await kafka.GetAsync());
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
