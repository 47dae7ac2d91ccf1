using System.Net;
using System.Text.Json.Nodes;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Protocol;
using Walrus.Security;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Kafka.Recorded;

/// <summary>
/// The broker answers what Apache Kafka 4.4.0 answered. Where it differs on purpose (docs/kafka.md says why), the files of Cases have its
/// own answer.
/// </summary>
public sealed class RecordedTests
{
    [Fact]
    public async Task Node_AskedWhatKafkaWasAsked_AnswersAlike()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, WithKafkaDefaults);
        (await PlayAsync(cluster[1].Client, [])).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "kafka")]
    public async Task EachOfThreeNodes_AskedWhatKafkaWasAsked_AnswersAlike()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, WithKafkaDefaults);
        foreach (int node in cluster.Running)
        {
            (await PlayAsync(
                cluster[node].Client,
                [.. cluster.Running.Where(other => other != node).Select(other => cluster[other].Client)])).ShouldBeEmpty($"node {node}");
        }
    }

    /// <summary>One after another: they change what one user may do.</summary>
    [Fact]
    public async Task NodeThatWantsLogins_AskedWhatKafkaWasAsked_AnswersAlike()
    {
        using TempDirectory folder = new();
        await using NodeProcess node = await NodeProcess.StartAsync(NodeSettings.SmallJournal(folder.File("data")) with
        {
            Flags = ["--kafka-rebalance-delay-ms", "0"],
            Variables = new Dictionary<string, string> { ["WALRUS_ADMIN_PASSWORD"] = "admin-secret" },
        });
        await using WalrusClient admin = new(new WalrusClientOptions
        {
            Address = node.Client.ToString(),
            Security = new ClientSecurity { User = "admin", Password = "admin-secret" },
        });
        await admin.ChangeAccessAsync(new AccessPatch { Users = [UserOf("alice"), UserOf("bob")] });
        List<string> differences = [];
        foreach (JsonNode? steps in Read(Path.Combine("Cases", "Security", "security.json")))
        {
            using RecordedCase played = new((JsonObject)steps!, node.Client, []);
            differences.AddRange(await played.PlayAsync());
        }

        differences.ShouldBeEmpty();
    }

    private static NodeSettings WithKafkaDefaults(NodeSettings settings) =>
        settings with { Flags = [.. settings.Flags, "--kafka-transaction-max-timeout-ms", "900000"] };

    private static UserPatch UserOf(string name) => new(name)
    {
        Credentials = [.. ScramMechanisms.All.Select(mechanism =>
        {
            ScramCredential credential = ScramCredential.Of(mechanism, $"{name}-secret", "0123456789abcdef"u8);
            return new CredentialDocument(
                mechanism.NameOf(), credential.Iterations, [.. credential.Salt], [.. credential.StoredKey], [.. credential.ServerKey]);
        })],
    };

    private static JsonArray Read(string file) =>
        (JsonArray)JsonNode.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Kafka", "Recorded", file)))!;

    /// <summary>All at once: most of their time is a group's wait for more members.</summary>
    private static async Task<IReadOnlyList<string>> PlayAsync(IPEndPoint broker, IReadOnlyList<IPEndPoint> others)
    {
        RecordedCase[] cases =
        [
            .. Directory.EnumerateFiles(Path.Combine(AppContext.BaseDirectory, "Kafka", "Recorded", "Cases"), "*.json")
            .Order(StringComparer.Ordinal)
                .SelectMany(Read).Select(steps => new RecordedCase((JsonObject)steps!, broker, others)),
        ];
        cases.Length.ShouldBeGreaterThan(90);
        try
        {
            // A Fetch waits only 250 ms for a leader on another node, so in a cluster the Fetch cases do not compete with the rest.
            List<string> differences = [];
            foreach (IEnumerable<RecordedCase> wave in
                cases.GroupBy(played => others.Count > 0 && played.Name.StartsWith("fetch-", StringComparison.Ordinal)))
            {
                differences.AddRange((await Task.WhenAll(wave.Select(played => played.PlayAsync()))).SelectMany(found => found));
            }

            return differences;
        }
        finally
        {
            foreach (RecordedCase played in cases)
            {
                played.Dispose();
            }
        }
    }
}
