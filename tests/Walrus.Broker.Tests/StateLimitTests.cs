using System.Text.Json.Nodes;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using Walrus.Security;
using Walrus.Testing;
using Walrus.Testing.Network;
using Walrus.Testing.Processes;
using static Walrus.Broker.Tests.Outages.WireCluster;

namespace Walrus.Broker.Tests;

public sealed class StateLimitTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Node_WithoutMemoryForState_RestoresAndLoadsEverythingButRejectsNewState()
    {
        await BackUpAsync(_folder.File("backup"));
        NodeSettings full = new(_folder.File("full")) { Flags = ["--state-memory-bytes", "1"] };
        await using (NodeProcess first = await NodeProcess.StartAsync(full))
        {
            await WalrusCli.RunAsync("restore", _folder.File("backup"), "--addr", $"{first.Client}");
        }

        await using NodeProcess node = await NodeProcess.StartAsync(full);
        using KafkaLine kafka = await KafkaLine.ConnectAsync(node.Client);
        using RawConnection native = await RawConnection.ConnectAsync(node.Client);

        (await CommitAsync(kafka, "billing")).ShouldBe(KafkaError.None);
        (await native.AskAsync($"TAKE {Topic} workers 1 0")).ShouldNotBeNull().ShouldNotStartWith("ERR");
        (await SendAsync(kafka, "Produce", 9, Produce(acks: -1))).ShouldBe(KafkaError.None);

        (await CommitAsync(kafka, "new")).ShouldBe(KafkaError.PolicyViolation);
        (await native.AskAsync($"TAKE {Topic} new 1 0")).ShouldNotBeNull().ShouldContain("--state-memory-bytes");
        (await native.AskAsync("REGISTER new")).ShouldNotBeNull().ShouldContain("--state-memory-bytes");
        await SendAsync(kafka, "FindCoordinator", 1, "'key':'new','kind':1");
        (await SendAsync(kafka, "InitProducerId", 1, "'txn':'new','txnTimeout':9000")).ShouldBe(KafkaError.PolicyViolation);
        List<string> responses = [];
        for (int producer = 1; producer <= 5; producer++)
        {
            string batch = Partition($"'records':{{'producer':{producer},'epoch':0,'sequence':0,'records':[{{'v':'x'}}]}}");
            responses.Add((await CallAsync(kafka, "Produce", 9, $"'acks':-1,{batch}")).ToJsonString());
        }

        responses[0].ShouldNotContain("too many producers");
        responses[^1].ShouldContain("too many producers");

        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        string metrics = await http.GetStringAsync(new Uri($"http://{node.Http}/metrics"));
        foreach (string kind in (string[])["topics", "kafka_groups", "native_groups", "transactions", "producers"])
        {
            metrics.ShouldMatch($"walrus_state_rejections_total.*kind=\"{kind}\".* [1-9]");
        }
    }

    [Fact]
    public async Task ExistingGroup_AfterAnotherClientFilledTheLimit_AcceptsAMember()
    {
        await using NodeProcess node = await NodeProcess.StartAsync(new(_folder.Path) { Flags = ["--state-memory-bytes", "400000"] });
        using KafkaLine kafka = await KafkaLine.ConnectAsync(node.Client);
        await SendAsync(kafka, "CreateTopics", 5, $"'timeout':30000,'topics':[{{'name':'{Topic}','partitions':1,'replicas':1}}]");
        (await CommitAsync(kafka, "billing")).ShouldBe(KafkaError.None);
        for (int commit = 0; commit < 200; commit++)
        {
            await CommitAsync(kafka, $"other-{commit % 100}", metadata: new string('m', commit < 100 ? 0 : 500));
        }

        (await CommitAsync(kafka, "new")).ShouldBe(KafkaError.PolicyViolation);
        string join = $"'group':'billing','member':'m','memberEpoch':0,'owned':[],'rebalanceTimeout':30000,'topics':['{Topic}']";
        (await SendAsync(kafka, "ConsumerGroupHeartbeat", 1, join)).ShouldBe(KafkaError.None);
    }

    [Fact]
    public async Task NativeGroups_ThatOnlyPollAnEmptyTopic_CountAgainstTheLimit()
    {
        await using NodeProcess node = await NodeProcess.StartAsync(new(_folder.Path) { Flags = ["--state-memory-bytes", "4000000"] });
        using RawConnection native = await RawConnection.ConnectAsync(node.Client);
        await native.AskAsync("REGISTER empty");

        List<string?> responses = await native.AskAllAsync([.. Enumerable.Range(0, 100).Select(static group => $"TAKE empty g{group}")]);

        responses[^1].ShouldNotBeNull().ShouldContain("--state-memory-bytes");
        (await native.AskAsync($"TAKE empty g{responses.IndexOf("EMPTY")}")).ShouldBe("EMPTY");
    }

    [Fact]
    public async Task Acls_MoreThanFitOneCommand_AreCreatedAndDeleted()
    {
        await using NodeProcess node = await NodeProcess.StartAsync(new NodeSettings(_folder.Path) { AdminPassword = "correct horse" });
        using KafkaLine admin = await LogInAsync($"{node.Client}", "admin", "correct horse");
        const string Rule = "'resource':2,'pattern':3,'principal':'User:bulk','host':'*','operation':3,'permission':3";
        string acls = string.Join(',', Enumerable.Range(0, 1_001).Select(static number => $"{{'name':'t{number}',{Rule}}}"));

        (await SendAsync(admin, "CreateAcls", 1, $"'acls':[{acls}]")).ShouldBe(KafkaError.None);
        (await SendAsync(admin, "DeleteAcls", 1, $"'filters':[{acls}]")).ShouldBe(KafkaError.InvalidRequest);
        string repeated = string.Join(',', Enumerable.Repeat($"{{'name':null,{Rule}}}", 40));
        (await SendAsync(admin, "DeleteAcls", 1, $"'filters':[{repeated}]")).ShouldBe(KafkaError.InvalidRequest);
        (await CountAsync()).ShouldBe(1_001);
        (await SendAsync(admin, "DeleteAcls", 1, $"'filters':[{{'name':null,{Rule}}}]")).ShouldBe(KafkaError.None);
        (await CountAsync()).ShouldBe(0);

        async Task<int> CountAsync() =>
            (await CallAsync(admin, "DescribeAcls", 1, $"'name':null,{Rule}")).ToJsonString().AsSpan().Count("User:bulk");
    }

    [Fact]
    public async Task Acls_BeyondTheLimit_AreRejectedAndCounted()
    {
        await using NodeProcess node = await NodeProcess.StartAsync(new NodeSettings(_folder.Path));
        using KafkaLine admin = await KafkaLine.ConnectAsync(node.Client);
        const string Rule = "'resource':2,'pattern':3,'principal':'User:bulk','host':'*','operation':3,'permission':3";
        foreach (int[] numbers in Enumerable.Range(0, AccessTable.GrantsMax + 1).Chunk(5_000))
        {
            string acls = string.Join(',', numbers.Select(static number => $"{{'name':'t{number}',{Rule}}}"));
            (await SendAsync(admin, "CreateAcls", 1, $"'acls':[{acls}]"))
                .ShouldBe(numbers[0] < AccessTable.GrantsMax ? KafkaError.None : KafkaError.PolicyViolation);
        }

        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        string metrics = await http.GetStringAsync(new Uri($"http://{node.Http}/metrics"));
        metrics.ShouldMatch("walrus_state_used_bytes.*kind=\"grants\".* 36000000");
        metrics.ShouldMatch("walrus_state_rejections_total.*kind=\"grants\".* [1-9]");
        metrics.ShouldMatch("walrus_state_rejections_total.*kind=\"users\".* 0");
    }

    [Fact]
    public async Task IdleConnections_AfterOneLargeResponseEach_DoNotKeepItInMemory()
    {
        await using NodeProcess node = await NodeProcess.StartAsync(new NodeSettings(_folder.Path)
        {
            Variables = new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = $"{192 << 20:X}" },
        });
        string suffix = new('n', 30_000);
        string topics = string.Join(',', Enumerable.Range(10, 40).Select(number => $"{{'name':'{number}{suffix}'}}"));
        List<KafkaLine> connections = [];
        try
        {
            while (connections.Count < 120)
            {
                connections.Add(await KafkaLine.ConnectAsync(node.Client));
                (await CallAsync(connections[^1], "Metadata", 9, $"'topics':[{topics}]"))["topics"]!.AsArray().Count.ShouldBe(40);
            }
        }
        finally
        {
            connections.ForEach(static connection => connection.Dispose());
        }
    }

    [Fact]
    public async Task Request_ThatRepeatsAnItem_GetsOneResultForIt()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 1);
        using KafkaLine line = await cluster.ConnectAsync(await cluster.CreateTopicAsync(replicas: 1));
        await CommitAsync(line, "g");
        (string Api, int Version, string Field, string Item)[] requests =
        [
            ("Metadata", 9, "topics", "{'name':'orders'}"),
            ("DescribeGroups", 4, "groups", "'g'"),
            ("ConsumerGroupDescribe", 0, "groups", "'g'"),
            ("DescribeProducers", 0, "topics", "{'name':'orders','partitions':[0,0]}"),
            ("OffsetFetch", 8, "groups", "{'group':'g','topics':[{'name':'orders','partitions':[0,0]}]}"),
        ];

        foreach ((string api, int version, string field, string item) in requests)
        {
            JsonNode response = await CallAsync(line, api, version, $"'{field}':[{item},{item}]");
            response[field]!.AsArray().ShouldHaveSingleItem(api)!.ToJsonString().AsSpan().Count("index").ShouldBeLessThan(2, api);
        }
    }

    private async Task BackUpAsync(string target)
    {
        await using NodeProcess node = await NodeProcess.StartAsync(new NodeSettings(_folder.File("source")));
        using KafkaLine kafka = await KafkaLine.ConnectAsync(node.Client);
        using RawConnection native = await RawConnection.ConnectAsync(node.Client);
        await native.AskAsync($"REGISTER {Topic}");
        await native.AskAsync($"PUT {Topic} first");
        await native.AskAsync($"TAKE {Topic} workers 1 0");
        (await CommitAsync(kafka, "billing")).ShouldBe(KafkaError.None);
        await WalrusCli.RunAsync("backup", target, "--addr", $"{node.Client}");
    }

    private static async Task<KafkaError> CommitAsync(KafkaLine line, string group, string metadata = "")
    {
        await SendAsync(line, "FindCoordinator", 1, $"'key':'{group}'");
        string offsets = Partition($"'offset':1,'metadata':'{metadata}'");
        return await SendAsync(line, "OffsetCommit", 7, $"'group':'{group}','generation':-1,{offsets}");
    }

    /// <summary>Waits for the coordinator to load, as clients do.</summary>
    private static async Task<KafkaError> SendAsync(KafkaLine line, string api, int version, string fields)
    {
        JsonNode response = null!;
        await UntilAsync(async () => (response = await CallAsync(line, api, version, fields)).Error()
            is not (KafkaError.CoordinatorLoading or KafkaError.CoordinatorNotAvailable or KafkaError.NotCoordinator));
        return response.Error();
    }
}
