using System.Globalization;
using System.Text;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Access;

/// <summary>An open cluster under load becomes one that takes TLS and logins only, by the steps of docs/security.md.</summary>
public sealed class ChangeOverTests
{
    private const string Topic = "orders";
    private const string Password = "a long password";

    [Fact]
    [Trait("Run", "long")]
    public async Task Cluster_ThatIsClosedStepByStep_FailsNoClientThatFollows_AndLosesNothing()
    {
        using TempDirectory files = new();
        string certificates = files.File("certs");
        await RunAsync("certs", "new", certificates, "--node", "1=localhost", "--node", "2=localhost", "--node", "3=localhost");
        string authority = Path.Combine(certificates, "ca.crt");
        await File.WriteAllTextAsync(files.File("password"), Password);

        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await using (WalrusClient client = cluster[1].Connect())
        {
            await cluster.RegisterAsync(client, Topic);
        }

        string[] login =
            ["--user", "admin", "--password-file", files.File("password"), "--ca", authority, "--addr", cluster.ClientAddress(1)];
        ClientSecurity named = new ClientSecurity { User = "shop", Password = Password }.WithFiles(authority);
        List<string> written = [];
        await using (Load before = new(cluster, ClientSecurity.None, "before"))
        {
            await RestartAsync(cluster, certificates, "--client-tls", "accept", "--peer-tls", "accept");
            await RunAsync(
                "users",
                "create",
                "admin",
                "--role",
                "admin",
                "--new-password-file",
                files.File("password"),
                "--addr",
                cluster.ClientAddress(1),
                "--ca",
                authority);
            await RunAsync(["users", "create", "shop", "--new-password-file", files.File("password"), .. login]);
            await RunAsync(["grants", "add", "shop", "produce", Topic, .. login]);
            written.AddRange(await before.EndAsync());
        }

        await using (Load after = new(cluster, named, "after"))
        {
            await RunAsync(["access", "required", .. login]);
            await RestartAsync(cluster, certificates);
            written.AddRange(await after.EndAsync());
        }

        await using WalrusClient reader =
            new(new WalrusClientOptions { Address = cluster.ClientAddress(2), Security = named with { User = "admin" } });
        List<string> read = [];
        await foreach (LogEntry entry in reader.ReadAsync(Topic, ReadFrom.Start))
        {
            read.Add(Encoding.UTF8.GetString(entry.Payload.Span));
        }

        read.ShouldBe(written);
        await using WalrusClient stranger = cluster[1].Connect();
        await Should.ThrowAsync<WalrusException>(stranger.TopicsAsync());
    }

    /// <summary>Node by node, each with its certificate, as an operator does it.</summary>
    private static async Task RestartAsync(TestCluster cluster, string certificates, params string[] flags)
    {
        foreach (int node in new[] { 1, 2, 3 })
        {
            (await cluster.StopAsync(node)).ShouldBe(0);
            cluster.Configure(
                node,
                settings => settings with
                {
                    Flags =
                    [
                        "--certs-dir",
                        Path.Combine(certificates, string.Create(CultureInfo.InvariantCulture, $"node-{node}")),
                        .. flags,
                    ],
                });
            await cluster.RestartAsync(node);
        }
    }

    private static async Task RunAsync(params string[] arguments)
    {
        await using ChildProcess program =
            ChildProcess.Start(BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"), arguments, Path.GetTempPath());
        Finished end = await program.FinishAsync();
        end.ExitCode.ShouldBe(0, end.Errors);
    }

    /// <summary>A service that puts one entry after another, and ends with the first that fails.</summary>
    private sealed class Load : IAsyncDisposable
    {
        private readonly CancellationTokenSource _enough = new();
        private readonly WalrusProducer _producer;
        private readonly Task<List<string>> _writing;

        public Load(TestCluster cluster, ClientSecurity security, string name)
        {
            _producer = new WalrusProducer(new WalrusProducerOptions
            {
                Servers = [.. cluster.Running.Select(node => ServerAddress.Parse(cluster.ClientAddress(node)))],
                Security = security,
            });
            _writing = Task.Run(() => WriteAsync(name));
        }

        /// <summary>What was acknowledged, in its order.</summary>
        public async Task<List<string>> EndAsync()
        {
            await _enough.CancelAsync();
            return await _writing;
        }

        public async ValueTask DisposeAsync()
        {
            await _enough.CancelAsync();
            await _producer.DisposeAsync();
            _enough.Dispose();
        }

        private async Task<List<string>> WriteAsync(string name)
        {
            List<string> written = [];
            while (!_enough.IsCancellationRequested)
            {
                string entry = string.Create(CultureInfo.InvariantCulture, $"{name} {written.Count}");
                await _producer.PutAsync(Topic, Encoding.UTF8.GetBytes(entry));
                written.Add(entry);
            }

            return written;
        }
    }
}
