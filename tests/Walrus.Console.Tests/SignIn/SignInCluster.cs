using Walrus.Client;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.Console.Tests.SignIn;

/// <summary>Two node processes that trust a <see cref="SignIn.Provider"/>. Its person's group may describe the topic orders.</summary>
public sealed class SignInCluster : IAsyncLifetime, IDisposable
{
    private readonly TempDirectory _folder = new();

    internal Provider Provider { get; private set; } = null!;

    internal List<NodeProcess> Nodes { get; } = [];

    internal WalrusClient Admin { get; private set; } = null!;

    internal Uri[] Consoles => [.. Nodes.Select(static node => new Uri($"http://{node.Http}"))];

    internal string SecretFile => _folder.File("secret");

    public async Task InitializeAsync()
    {
        Provider = await Provider.StartAsync();
        await File.WriteAllTextAsync(SecretFile, "first\r\n");
        foreach (int id in (int[])[1, 2])
        {
            Nodes.Add(await NodeProcess.StartAsync(NodeSettings.SmallJournal(_folder.File($"{id}")) with
            {
                NodeId = id,
                Join = Nodes.FirstOrDefault()?.Raft.ToString(),
                AdminPassword = "a long password",
                Flags =
                [
                    "--token-issuer", $"{Provider.Issuer}", "--token-groups-claim", "groups", "--token-client", "shop",
                    "--console-client-id", "console", "--console-client-secret-file", SecretFile, "--sign-in-scope", "offline_access",
                    "--cli-client-id", "cli",
                ],
            }));
        }

        await Provider.RegisterAsync("console", "first", Consoles);
        await Provider.RegisterAsync("cli", secret: null);
        Admin = Nodes[1].Connect();
        await Admin.CreateTopicAsync("orders");
        await Admin.ChangeAccessAsync(new() { Grants = [new("Group:ops", "describe", "topic", "orders")] });
    }

    /// <summary>Undoes a previous test's changes. The person has more groups than fit in a cookie.</summary>
    internal Provider Reset()
    {
        (Provider.IsDown, Provider.RejectsPerson, Provider.ExpiresAtOnce) = (false, false, false);
        Provider.Groups = ["ops", .. Enumerable.Range(0, 199).Select(static number => $"{number:D42}")];
        return Provider;
    }

    public async Task DisposeAsync()
    {
        await Task.WhenAll(Nodes.Select(static node => node.DisposeAsync().AsTask()));
        await Provider.DisposeAsync();
        await Admin.DisposeAsync();
    }

    public void Dispose() => _folder.Dispose();
}
