using System.Net;
using System.Text.Json.Nodes;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using Walrus.Testing;
using Walrus.Testing.Network;
using Walrus.Testing.Processes;

namespace Walrus.Broker.Tests.Outages;

/// <summary>Sends single requests to chosen nodes of an in-process cluster. JSON fields use single quotes.</summary>
internal static class WireCluster
{
    public const string Topic = "orders";

    /// <summary>The fields of a Metadata request for <see cref="Topic"/>.</summary>
    public const string TopicOnly = "'topics':[{'name':'orders'}]";

    /// <summary>The <c>topics</c> field of a request for one partition.</summary>
    public static string Partition(string fields, string topic = Topic, int index = 0) =>
        $"'topics':[{{'name':'{topic}','partitions':[{{'index':{index},{fields}}}]}}]";

    public static string Produce(int acks) => $"'acks':{acks},{Partition("'records':{'records':[{'v':'x'}]}")}";

    public static string Fetch(long offset) => $"'maxBytes':9999,{Partition($"'offset':{offset},'maxBytes':9999")}";

    public static JsonObject Fields(string json) => JsonNode.Parse($"{{{json.Replace('\'', '"')}}}")!.AsObject();

    public static JsonNode FirstPartition(this JsonNode response) => response["topics"]![0]!["partitions"]![0]!;

    public static KafkaError Error(this JsonNode response) => (KafkaError)AllowedKafkaErrors.ErrorsIn(response).FirstOrDefault();

    public static Task<KafkaLine> ConnectAsync(this WalrusCluster cluster, int node) =>
        KafkaLine.ConnectAsync(IPEndPoint.Parse(cluster.AddressOf(node)));

    public static async Task<JsonNode> CallAsync(this WalrusCluster cluster, int node, string api, int version, string fields)
    {
        using KafkaLine line = await cluster.ConnectAsync(node);
        return await CallAsync(line, api, version, fields);
    }

    public static async Task<JsonNode> CallAsync(KafkaLine line, string api, int version, string fields)
    {
        await line.SendAsync(api, version, Fields(fields));
        return await line.ReceiveAsync();
    }

    public static async Task<KafkaLine> LogInAsync(string address, string user, string password)
    {
        KafkaLine line = await KafkaLine.ConnectAsync(IPEndPoint.Parse(address));
        await CallAsync(line, "SaslHandshake", 1, "'mechanism':'PLAIN'");
        string token = Convert.ToHexString(System.Text.Encoding.UTF8.GetBytes($"\0{user}\0{password}"));
        (await CallAsync(line, "SaslAuthenticate", 1, $"'token':'{token}'")).Error().ShouldBe(KafkaError.None);
        return line;
    }

    public static async Task<string?> CommandAsync(this WalrusCluster cluster, int node, string command)
    {
        using RawConnection connection = await RawConnection.ConnectAsync(IPEndPoint.Parse(cluster.AddressOf(node)));
        return await connection.AskAsync(command);
    }

    /// <summary>Creates the topic with one partition and one record, and returns its leader.</summary>
    public static async Task<int> CreateTopicAsync(this WalrusCluster cluster, int replicas = 3)
    {
        string request = $"'timeout':30000,'topics':[{{'name':'{Topic}','partitions':1,'replicas':{replicas}}}]";
        (await cluster.CallAsync(1, "CreateTopics", 5, request)).Error().ShouldBe(KafkaError.None);
        (await cluster.CallAsync(1, "Produce", 9, Produce(acks: -1))).Error().ShouldBe(KafkaError.None);
        await Task.WhenAll(Enumerable.Range(1, cluster.Nodes).Select(node => cluster.CommandAsync(node, $"STATE {Topic}")));
        return await cluster.LeaderOfAsync(Topic);
    }

    /// <summary>Cuts all peer links of a node and waits until it has noticed.</summary>
    public static Task IsolateAsync(this WalrusCluster cluster, int node)
    {
        foreach (int other in Enumerable.Range(1, cluster.Nodes).Where(other => other != node))
        {
            cluster.CutLink(node, other);
        }

        return UntilAsync(async () => (await cluster.CallAsync(node, "Metadata", 9, "'topics':[]")).Number("controller") != node);
    }

    public static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using CancellationTokenSource timeout = new(Wait.Timeout);
        while (!await condition())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, timeout.Token);
        }
    }
}
