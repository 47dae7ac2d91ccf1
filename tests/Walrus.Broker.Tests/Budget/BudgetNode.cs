using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Walrus.Broker.Tests.Outages;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using Walrus.Testing;
using Walrus.Testing.Network;
using Walrus.Testing.Processes;

namespace Walrus.Broker.Tests.Budget;

/// <summary>A node with the heap of a 1 GiB container and default limits, and the topics and groups that the loads name.</summary>
internal sealed class BudgetNode : IAsyncDisposable
{
    /// <summary>A topic with the most partitions.</summary>
    public const string Wide = "wide";

    /// <summary>A topic that takes the largest batches, and deletes them.</summary>
    public const string Sink = "sink";
    public const string Jobs = "jobs";
    public const string Scheduled = "reports";
    public const int ScheduledPartitions = 1_000;
    public const string MembersGroup = "members";
    public const string OffsetsGroup = "offsets";
    public const string ShareGroup = "shares";

    /// <summary>The number of native groups, and of share groups, that read each stored batch.</summary>
    public const int ReaderGroups = 24;

    public static readonly string AllPartitions = string.Join(',', Enumerable.Range(0, PartitionNumber.PartitionsMax));

    private const int HeapBytes = 768 * 1024 * 1024;

    private readonly TempDirectory _data = new();
    private readonly Dictionary<string, string> _topicIds = [];

    public TokenSigner Tokens { get; } = new();

    public HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Wait.Timeout };

    public NodeProcess Process { get; private set; } = null!;

    public string WideId => IdOf(Wide);

    /// <summary>A distinct JSON Schema of about this size.</summary>
    public static byte[] SchemaOf(int number, int bytes) =>
        Encoding.ASCII.GetBytes($$"""{"type":"object","description":"{{$"{number}".PadRight(bytes, 'd')}}"}""");

    public string IdOf(string topic) => _topicIds[topic];

    /// <summary>Kills and restarts the node. It rejects writes with a retriable error until it has failed over its partitions.</summary>
    public async Task RestartAsync()
    {
        await Process.DisposeAsync();
        await StartAsync();
        using RawConnection native = await RawConnection.ConnectAsync(Process.Client);
        await Wait.UntilAsync(async () => await native.AskAsync($"PUT {SmallProducer.Topic} x") == "OK", Wait.LongTimeout);
    }

    public async Task StartAsync()
    {
        Process = await NodeProcess.StartAsync(new NodeSettings(_data.File("node"))
        {
            Flags = ["--idle-frame-timeout", "2s", "--kafka-rebalance-delay-ms", "0", .. Tokens.Publish(_data.File("keys.json"))],
            Variables = new Dictionary<string, string>
            {
                ["DOTNET_GCHeapHardLimit"] = $"{HeapBytes:X}",
                ["Logging__LogLevel__Walrus.Audit"] = "Warning", // The users and grants alone would fill the captured log.
            },
        });
    }

    public async Task CreateTopicsAsync()
    {
        using RawConnection native = await RawConnection.ConnectAsync(Process.Client);
        string large = $"'max.message.bytes':'{FrameLimits.BytesMax}'";
        await CreateTopicAsync(native, Wide, PartitionNumber.PartitionsMax, "");
        await CreateTopicAsync(native, Jobs, 1, "");
        await CreateTopicAsync(native, SmallProducer.Topic, 1, "");
        await CreateTopicAsync(native, Sink, 1, $"{large},'segment.bytes':'134217728','retention.bytes':'1'");
        await CreateTopicAsync(native, Scheduled, ScheduledPartitions, "");
        await WalrusCli.RunAsync("topics", "schedule", Scheduled, "--addr", $"{Process.Client}");
        foreach (int reader in Enumerable.Range(0, ReaderGroups))
        {
            const string Configs = "'configs':{'share.auto.offset.reset':'earliest'}";
            await AskAsync(native, $"CONFIGURE-GROUP {{'group':'{ShareGroup}-{reader}',{Configs}}}");
        }

        foreach (BatchShape shape in Enum.GetValues<BatchShape>())
        {
            string topic = Batches.TopicOf(shape);
            await CreateTopicAsync(native, topic, 1, large);
            foreach (int reader in Enumerable.Range(0, ReaderGroups))
            {
                await AskAsync(native, $"TAKE {topic} reader-{reader} 1 0");
            }

            byte[] append = RawConnection.Frame([.. Encoding.ASCII.GetBytes($"APPEND {topic} 0 "), .. Batches.Of(shape)]);
            for (int copy = 0; copy < 3; copy++)
            {
                await native.SendRawAsync(append);
                (await native.ReceiveAsync()).ShouldNotBeNull().ShouldStartWith("OK");
            }
        }

        using KafkaLine kafka = await KafkaLine.ConnectAsync(Process.Client);
        foreach (JsonNode? topic in (await CallAsync(kafka, ApiKey.Metadata, 12, "'topics':null"))["topics"]!.AsArray())
        {
            _topicIds[topic!["name"]!.ToString()] = topic["id"]!.ToString();
        }
    }

    /// <summary>Sends a native request with single quotes for JSON's double quotes, and fails on an error.</summary>
    public static async Task AskAsync(RawConnection native, string request) =>
        (await SendAsync(native, request)).ShouldNotStartWith("ERR");

    /// <summary>Returns the response, which may be a rejection.</summary>
    /// <exception cref="TimeoutException">The node has delayed the request beyond its own timeout.</exception>
    public static async Task<string> SendAsync(RawConnection native, string request)
    {
        string response = (await native.AskAsync(request.Replace('\'', '"'))).ShouldNotBeNull();
        return response.StartsWith("ERR outcome unknown", StringComparison.Ordinal) ? throw new TimeoutException(response) : response;
    }

    /// <summary>Sends a Kafka request, and waits for its coordinator to load.</summary>
    public static async Task<JsonNode> CallAsync(KafkaLine line, ApiKey key, int version, string fields)
    {
        JsonNode response = null!;
        await Wait.UntilAsync(async () => (response = await WireCluster.CallAsync(line, $"{key}", version, fields)).Error()
            is not (KafkaError.CoordinatorLoading or KafkaError.CoordinatorNotAvailable or KafkaError.NotCoordinator));
        return response;
    }

    /// <summary>Returns the sum of the samples of a metric that have this label text.</summary>
    public async Task<double> MetricAsync(string name, string label = "")
    {
        string metrics = await Http.GetStringAsync(new Uri($"http://{Process.Http}/metrics"));
        return metrics.Split('\n')
            .Where(line => line.StartsWith(name, StringComparison.Ordinal) && line.Contains(label, StringComparison.Ordinal))
            .Sum(static line => double.Parse(line[(line.LastIndexOf(' ') + 1)..], CultureInfo.InvariantCulture));
    }

    public async ValueTask DisposeAsync()
    {
        await (Process?.DisposeAsync() ?? ValueTask.CompletedTask);
        Http.Dispose();
        _data.Dispose();
    }

    private static Task CreateTopicAsync(RawConnection native, string name, int partitions, string settings) =>
        AskAsync(native, $"CREATE-TOPIC {{'topic':'{name}','partitions':{partitions},'settings':{{{settings}}}}}");
}
