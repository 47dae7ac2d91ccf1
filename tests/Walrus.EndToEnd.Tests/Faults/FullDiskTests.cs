using System.Globalization;
using System.Text;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing;

namespace Walrus.EndToEnd.Tests.Faults;

/// <summary>The disk of one node of three fills up: the others take over what it leads, and nobody who writes hears of it.</summary>
public sealed class FullDiskTests
{
    private const int Node = 1;

    /// <summary>More than fits on the small disk, by far.</summary>
    private const int Entries = 800;

    private const int EntryBytes = 100_000;

    private const string Letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "faults")]
    public async Task Leader_WhoseDiskIsFull_IsRelieved_AndNoPutFails()
    {
        using TempMount? mount = TempMount.TryCreate("tmpfs", "size=64m", out string reason);
        Assert.SkipWhen(mount is null, reason);
        await using TestCluster cluster = await TestCluster.StartAsync(
            3, settings => settings.NodeId == Node ? settings with { DataDirectory = Path.Combine(mount.Path, "data") } : settings);
        await using WalrusClient client = cluster[2].Connect();
        string topic = await TopicOfAsync(cluster, client, Node);

        await Parallel.ForEachAsync(
            Enumerable.Range(0, Entries),
            new ParallelOptions { MaxDegreeOfParallelism = 8 },
            async (number, stop) => await client.PutAsync(topic, Value(number), stop));

        await cluster[Node].FindLogAsync(line => line.Contains("LeaderFull", StringComparison.Ordinal));
        (await client.StateAsync(topic)).LeaderNode.ShouldNotBe(Node);
        await TopicOfAsync(cluster, client, 2); // New topics are led by the others.
        await VerifyAsync(client, topic);

        mount.Remount("size=512m");
        await cluster.StrongAsync();
        await VerifyAsync(client, topic);
    }

    /// <summary>Registers topics until one is led by the node: one that seems to be gone just then is given none.</summary>
    private static async Task<string> TopicOfAsync(TestCluster cluster, WalrusClient client, int node)
    {
        int number = 0;
        string topic = "";
        await Wait.UntilAsync(
            async () =>
            {
                topic = $"of-{node}-{number++}";
                await client.RegisterAsync(topic);
                return (await client.StateAsync(topic)).LeaderNode == node;
            },
            $"node {node} is given a topic to lead",
            () => cluster.Logs);
        return topic;
    }

    /// <summary>Each entry is there once, as it was put.</summary>
    private static async Task VerifyAsync(WalrusClient client, string topic)
    {
        HashSet<int> seen = [];
        await foreach (LogEntry entry in client.ReadAsync(topic, ReadFrom.Start))
        {
            string value = Encoding.UTF8.GetString(entry.Payload.Span);
            int number = int.Parse(value.AsSpan(0, value.IndexOf(':', StringComparison.Ordinal)), CultureInfo.InvariantCulture);
            value.ShouldBe(Value(number));
            seen.Add(number).ShouldBeTrue($"entry {number} is there twice");
        }

        seen.Count.ShouldBe(Entries);
    }

    /// <summary>Text that hardly gets smaller when it is compressed, and begins with its number.</summary>
    private static string Value(int number) =>
        string.Create(
            CultureInfo.InvariantCulture, $"{number}:{new string(new System.Random(number).GetItems<char>(Letters, EntryBytes))}");
}
