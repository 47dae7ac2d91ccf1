using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Walrus.Broker.Tests.Outages;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using Walrus.Security;
using Walrus.Testing;
using Walrus.Testing.Network;
using static Walrus.Broker.Tests.Budget.BudgetNode;

namespace Walrus.Broker.Tests.Budget;

/// <summary>Creates each kind of state, with its largest items, until the node rejects more. The state stays for the later loads.</summary>
internal sealed class StateLoads(BudgetNode node) : IDisposable
{
    private const int RoundsMax = 300;

    private readonly List<IDisposable> _connections = [];
    private int _next;
    private bool _hasJoined;

    /// <summary>
    /// The kinds of <c>walrus_state_used_bytes</c>, and the state that has other limits. The first kinds reach their own limits, and the
    /// later ones the node's total.
    /// </summary>
    public IEnumerable<(string Kind, Func<Task> FillAsync)> All =>
    [
        ("native_deliveries", FillDeliveriesAsync),
        ("native_groups", FillNativeGroupsAsync),
        ("kafka_groups", FillKafkaGroupsAsync),
        ("users", () => FillAsync("users", CreateUsersAsync)),
        ("grants", () => FillAsync("grants", CreateGrantsAsync)),
        ("transactions", () => FillAsync("transactions", CreateTransactionalIdsAsync)),
        ("topics", () => FillAsync("topics", CreateTopicsAsync)),
        ("schemas", FillSchemasAsync),
        ("producers", () => FillAsync("producers", CreateProducersAsync)),
        ("fetch_sessions", () => FillAsync("fetch_sessions", OpenFetchSessionsAsync)),
        ("connections", LogInWithTokensAsync),
        ("schedules", DeliverScheduledRecordsAsync),
    ];

    public void Dispose()
    {
        _connections.ForEach(static connection => connection.Dispose());
        _connections.Clear();
    }

    private static string Repeat(int count, Func<int, string> item) => string.Join(',', Enumerable.Range(0, count).Select(item));

    private static string WidePartitions(string fields) =>
        $"'topics':[{{'name':'{Wide}','partitions':[{Repeat(PartitionNumber.PartitionsMax, at => $"{{'index':{at},{fields}}}")}]}}]";

    private string NewName(int length = NameRules.CharsMax) => $"n{Interlocked.Increment(ref _next)}-".PadRight(length, 'n');

    private async Task FillAsync(string kind, Func<KafkaLine, Task> addAsync)
    {
        using KafkaLine kafka = await KafkaLine.ConnectAsync(node.Process.Client);
        double before = await RejectionsAsync();
        for (int round = 0; await RejectionsAsync() == before; round++)
        {
            round.ShouldBeLessThan(RoundsMax, $"the node rejects no state of the kind {kind}");
            await addAsync(kafka);
        }

        Task<double> RejectionsAsync() => node.MetricAsync("walrus_state_rejections_total", $"kind=\"{kind}\"");
    }

    private Task CreateTopicsAsync(KafkaLine kafka)
    {
        string topics = Repeat(50, _ => $"{{'name':'{NewName()}','partitions':16,'replicas':1}}");
        return CallAsync(kafka, ApiKey.CreateTopics, 5, $"'timeout':60000,'topics':[{topics}]");
    }

    /// <summary>
    /// Kafka's API commits each user separately, which takes minutes. A request has as many users as that of a restore, because the check
    /// of each password counts against the request's timeout.
    /// </summary>
    private async Task CreateUsersAsync(KafkaLine _)
    {
        string key = Convert.ToBase64String(new byte[64]);
        string credential = $"{{'mechanism':'SCRAM-SHA-512','iterations':4096,'salt':'{key}','stored_key':'{key}','server_key':'{key}'}}";
        string users = Repeat(100, _ => $"{{'name':'{NewName()}','credentials':[{credential}]}}");
        using RawConnection native = await RawConnection.ConnectAsync(node.Process.Client);
        (await SendAsync(native, $"ACCESS {{'users':[{users}]}}")).ShouldMatch("^OK|10,?000");
    }

    private Task CreateGrantsAsync(KafkaLine kafka)
    {
        const string Rule = "'resource':2,'pattern':3,'host':'*','operation':3,'permission':3";
        string acls = Repeat(1_000, _ => $"{{'name':'{NewName()}','principal':'User:{NewName()}',{Rule}}}");
        return CallAsync(kafka, ApiKey.CreateAcls, 1, $"'acls':[{acls}]");
    }

    private async Task FillSchemasAsync()
    {
        const int RegistryFull = 42209;
        for (int number = 0; number < RoundsMax; number++)
        {
            string schema = Encoding.ASCII.GetString(SchemaOf(Interlocked.Increment(ref _next), SchemaLimits.BytesMax - 1024));
            using HttpResponseMessage response = await node.Http.PostAsJsonAsync(
                new Uri($"http://{node.Process.Http}/subjects/subject-{number / 2}/versions"), new { schemaType = "JSON", schema });
            if (response.StatusCode != HttpStatusCode.OK)
            {
                (await response.Content.ReadFromJsonAsync<JsonNode>())!["error_code"]!.GetValue<int>().ShouldBe(RegistryFull);
                return;
            }
        }

        Assert.Fail("the schema registry rejects no schema");
    }

    private async Task FillKafkaGroupsAsync()
    {
        using KafkaLine kafka = await KafkaLine.ConnectAsync(node.Process.Client);
        await CallAsync(kafka, ApiKey.FindCoordinator, 1, $"'key':'{MembersGroup}'");
        if (!_hasJoined)
        {
            await JoinAsync(kafka);
            _hasJoined = true;
        }

        string metadata = new('m', KafkaLimits.OffsetMetadataBytesMax);
        string offsets = $"'generation':-1,{WidePartitions($"'metadata':'{metadata}'")}";
        await CallAsync(kafka, ApiKey.OffsetCommit, 7, $"'group':'{OffsetsGroup}',{offsets}");
        await FillAsync("kafka_groups", line => CallAsync(line, ApiKey.OffsetCommit, 7, $"'group':'{NewName()}',{offsets}"));
    }

    /// <summary>Joins with the largest subscription.</summary>
    private static async Task JoinAsync(KafkaLine kafka)
    {
        string protocols = $"'protocols':[{{'name':'range','metadata':{{'text':'{new string('s', KafkaLimits.MemberBytesMax - 1024)}'}}}}]";
        const string Timeouts = "'sessionTimeout':1800000,'rebalanceTimeout':60000";
        JsonNode joined = await CallAsync(kafka, ApiKey.JoinGroup, 3, $"'group':'{MembersGroup}',{Timeouts},'kind':'test',{protocols}");
        if (joined.Error() != KafkaError.GroupMaxSizeReached)
        {
            string member = $"'group':'{MembersGroup}','member':'{joined["member"]}','generation':{joined["generation"]}";
            (await CallAsync(kafka, ApiKey.SyncGroup, 3, member)).Error().ShouldBe(KafkaError.None);
        }
    }

    private async Task CreateTransactionalIdsAsync(KafkaLine kafka)
    {
        await CallAsync(kafka, ApiKey.FindCoordinator, 1, "'key':'any','kind':1");
        for (int count = 0; count < 100; count++)
        {
            await CallAsync(kafka, ApiKey.InitProducerId, 1, $"'txn':'{NewName(32_000)}','txnTimeout':3600000");
        }
    }

    private async Task CreateProducersAsync(KafkaLine kafka)
    {
        for (int count = 0; count < 8; count++)
        {
            string batch = $"'records':{{'producer':{Interlocked.Increment(ref _next)},'epoch':0,'sequence':0,'records':[{{'v':'x'}}]}}";
            await CallAsync(kafka, ApiKey.Produce, 9, $"'acks':-1,'timeout':60000,{WidePartitions(batch)}");
        }
    }

    private async Task FillDeliveriesAsync()
    {
        using RawConnection native = await RawConnection.ConnectAsync(node.Process.Client);
        string records = Repeat(QueueLimits.InFlightMax, static _ => "{'v':'x'}");
        using (KafkaLine kafka = await KafkaLine.ConnectAsync(node.Process.Client))
        {
            await CallAsync(kafka, ApiKey.Produce, 9, $"'acks':-1,{WireCluster.Partition($"'records':{{'records':[{records}]}}", Jobs)}");
        }

        const int Groups = StateBudgets.GroupsInFlightMax / QueueLimits.InFlightMax;
        string configs = $"'configs':{{'share.partition.max.record.locks':'{QueueLimits.InFlightMax}'}}";
        for (int number = 0; number < Groups; number++)
        {
            // A node that is full may reject this, but has the configs already.
            await SendAsync(native, $"CONFIGURE-GROUP {{'group':'workers-{number}',{configs}}}");
        }

        // The existing groups ask again when the node has no room for new ones.
        int group = 0;
        await FillAsync("native_deliveries", async _ =>
        {
            for (int last = group + 10; group < last; group++)
            {
                await native.AskAllAsync([.. Enumerable.Repeat($"RECEIVE {Jobs} workers-{group % Groups} 43200000 1000 0", 10)]);
            }
        });
    }

    private async Task FillNativeGroupsAsync()
    {
        using RawConnection native = await RawConnection.ConnectAsync(node.Process.Client);
        int group = 0;
        await FillAsync(
            "native_groups", _ => native.AskAllAsync([.. Enumerable.Range(0, 10).Select(_ => $"TAKE {Wide} idle-{group++} 1 0")]));
    }

    private async Task OpenFetchSessionsAsync(KafkaLine _)
    {
        string partitions = WidePartitions("'maxBytes':1");
        for (int count = 0; count < 20; count++)
        {
            KafkaLine consumer = await KafkaLine.ConnectAsync(node.Process.Client);
            Keep(consumer);
            await CallAsync(consumer, ApiKey.Fetch, 11, $"'maxBytes':1,'sessionEpoch':0,{partitions}");
        }
    }

    /// <summary>Opens idle connections whose token has the most groups.</summary>
    private async Task LogInWithTokensAsync()
    {
        string[] groups = [.. Enumerable.Range(0, 1_000).Select(static number => $"group-{number}".PadRight(18, 'g'))];
        string token = node.Tokens.Sign("worker", groups, TimeSpan.FromHours(2));
        string login = $"AUTH OAUTHBEARER {Convert.ToBase64String(OAuthBearerMessage.Write(token))}";
        while (_connections.Count < 3_000)
        {
            RawConnection client = await RawConnection.ConnectAsync(node.Process.Client);
            Keep(client);
            (await client.AskAsync(login)).ShouldBe("OK");
        }
    }

    /// <summary>Every partition gets one record of almost the default size limit, and all records are due at the same time.</summary>
    private async Task DeliverScheduledRecordsAsync()
    {
        using RawConnection native = await RawConnection.ConnectAsync(node.Process.Client);
        await AskAsync(native, $"CONFIGURE {Scheduled}.later {{'walrus.schedule.paused':'true'}}");
        long now = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        string record = $"{{'v':'{new string('x', 900_000)}','h':{{'walrus-deliver-at':'{now}'}}}}";
        byte[] batch = RecordedBatches.Write(WireCluster.Fields($"'codec':'gzip','records':[{record}]"));
        for (int partition = 0; partition < ScheduledPartitions; partition++)
        {
            byte[] head = Encoding.ASCII.GetBytes($"APPEND {Scheduled}.later {partition} ");
            await native.SendRawAsync(RawConnection.Frame([.. head, .. batch]));
            (await native.ReceiveAsync()).ShouldNotBeNull().ShouldStartWith("OK");
        }

        await Wait.UntilAsync(async () => await node.MetricAsync("walrus_schedule_pending") >= ScheduledPartitions, Wait.LongTimeout);
        await AskAsync(native, $"CONFIGURE {Scheduled}.later {{'walrus.schedule.paused':'false'}}");
        await Wait.UntilAsync(async () => await node.MetricAsync("walrus_schedule_pending") == 0, Wait.LongTimeout);
    }

    private void Keep(IDisposable connection)
    {
        lock (_connections)
        {
            _connections.Add(connection);
        }
    }
}
