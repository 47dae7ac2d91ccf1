using Walrus.Broker.Tests.Tools;
using Walrus.Client;
using Walrus.Protocol;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Typed;

/// <summary>A record fails only for its own fault.</summary>
public sealed class InvalidRecordTests : TypedClientFixture
{
    private const int Count = 1_000;

    private static readonly int[] Invalid = [0, 50, 51, 700, Count - 1];

    [Theory]
    [InlineData("size", ServerErrorCode.InvalidRequest)]
    [InlineData("request size", ServerErrorCode.InvalidFrameLength)]
    [InlineData("key", ServerErrorCode.InvalidRequest)]
    [InlineData("future", ServerErrorCode.InvalidRequest)]
    [InlineData("past", ServerErrorCode.InvalidRequest)]
    [InlineData("headers", ServerErrorCode.InvalidRequest)]
    public async Task Calls_AmongInvalidOnesOnATopicWithASmallLimit_AreStoredInOrder(string fault, ServerErrorCode code)
    {
        await CreateTopicAsync("cleanup.policy=compact", "max.message.bytes=100000", "message.timestamp.before.max.ms=3600000");

        await CheckAsync(Topic, code, number => Record(number, Invalid.Contains(number) ? fault : "none"));
    }

    [Fact]
    public async Task Record_WithTooManyHeaders_FailsWithTheLimit()
    {
        Task<RecordPosition> call = Connection.Producer.ProduceAsync(Topic, Record(0, "headers"));

        (await Should.ThrowAsync<ServerErrorException>(() => call.Soon())).Message.ShouldMention("limit of 1000 headers");
    }

    [Fact]
    public async Task ScheduledCalls_AmongKeylessOnesForACompactedTarget_AreStoredInOrder()
    {
        await CreateTopicAsync("cleanup.policy=compact", "max.message.bytes=100000");
        await Connection.Admin.CreateScheduleAsync(Topic);
        DateTimeOffset due = TimeProvider.System.GetUtcNow().AddDays(1);

        await CheckAsync(
            $"{Topic}.later",
            ServerErrorCode.InvalidRequest,
            number => new(Invalid.Contains(number) ? null : $"{number}", new byte[500]) { DeliverAt = due });
    }

    [Fact]
    public async Task Calls_AmongOnesWithoutARegisteredSchema_AreStoredInOrder()
    {
        await using Workbench bench = await Workbench.StartAsync();
        bench.Write("job.avsc", "'string'");
        await bench.CliAsync($"schemas register {Topic}-value ~/job.avsc");
        await bench.CliAsync($"topics create {Topic} confluent.value.schema.validation=true");
        await using WalrusConnection connection = new(bench.Cluster.AddressOf(1));

        await CheckAsync(
            Topic,
            ServerErrorCode.InvalidRequest,
            static number => new($"{number}", [0, 0, 0, 0, Invalid.Contains(number) ? (byte)99 : (byte)1, 0]),
            connection);
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task Calls_AmongInvalidOnesWhileTheLeaderDies_AreStoredOnceAndInOrder()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        await using WalrusConnection connection = new(cluster.BootstrapServers);
        await connection.Admin.CreateTopicAsync(Topic, settings: new SettingsPatch().WithConfig("max.message.bytes", "10000"));
        int leader = (int)(await connection.Admin.StateAsync(Topic)).LeaderNode;
        ProducerRecord<byte[]>[] records = [.. Enumerable.Range(0, 5 * Count).Select(at => Record(at, at % 20 == 7 ? "future" : "none"))];

        Task<RecordPosition>[] calls = [.. records.Select(record => connection.Producer.ProduceAsync(Topic, record))];
        await calls[Count].Soon();
        cluster.Kill(leader);

        int[] valid = [.. Enumerable.Range(0, records.Length).Where(at => records[at].Timestamp is null)];
        await Task.WhenAll(valid.Select(at => calls[at])).Soon();
        List<TopicRecord<byte[]>> stored = await connection.Reader.ReadAsync<byte[]>(Topic).ToListAsync().Soon();
        stored.Select(static one => one.Key).ShouldBe(valid.Select(static number => $"{number}"));
    }

    private static ProducerRecord<byte[]> Record(int number, string fault)
    {
        string key = $"{number}";
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        return fault switch
        {
            "size" => new(key, new byte[200_000]),
            "request size" => new(key, new byte[2_000_000]),
            "key" => new(null, []),
            "future" => new(key, []) { Timestamp = now.AddDays(1) },
            "past" => new(key, []) { Timestamp = now.AddDays(-1) },
            "headers" => new(key, [])
            {
                Headers = new(Enumerable.Repeat(KeyValuePair.Create("a", default(ReadOnlyMemory<byte>?)), BatchLimits.EntryHeadersMax + 1)),
            },
            _ => new(key, new byte[500]),
        };
    }

    private Task CreateTopicAsync(params string[] configs) => Connection.Admin.CreateTopicAsync(
        Topic,
        settings: configs.Select(static config => config.Split('='))
            .Aggregate(new SettingsPatch(), static (settings, config) => settings.WithConfig(config[0], config[1])));

    private async Task CheckAsync(
        string storedIn, ServerErrorCode code, Func<int, ProducerRecord<byte[]>> record, WalrusConnection? connection = null)
    {
        connection ??= Connection;
        int[] valid = [.. Enumerable.Range(0, Count).Except(Invalid)];

        Task<RecordPosition>[] calls = [.. Enumerable.Range(0, Count).Select(at => connection.Producer.ProduceAsync(Topic, record(at)))];

        RecordPosition[] positions = await Task.WhenAll(valid.Select(number => calls[number])).Soon();
        foreach (int number in Invalid)
        {
            (await Should.ThrowAsync<ServerErrorException>(() => calls[number].Soon())).Code.ShouldBe(code);
        }

        List<TopicRecord<byte[]>> stored = await connection.Reader.ReadAsync<byte[]>(storedIn).ToListAsync().Soon();
        stored.Select(static one => one.Key).ShouldBe(valid.Select(static number => $"{number}"));
        stored.Select(static one => one.Offset).ShouldBe(positions.Select(static position => position.Offset));
    }
}
