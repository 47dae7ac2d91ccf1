using System.Security.Cryptography.X509Certificates;
using Walrus.Client;
using Walrus.Testing;
using Walrus.Testing.Network;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Console.Tests.SignIn;

/// <summary>Two node processes that trust a provider. Its person's group may describe the topic orders.</summary>
public abstract class SignInCluster : IAsyncLifetime
{
    private readonly TempDirectory _folder = new();

    internal IProvider Provider { get; private set; } = null!;

    internal List<NodeProcess> Nodes { get; } = [];

    internal WalrusClient Admin { get; private set; } = null!;

    internal Uri[] Consoles => [.. Nodes.Select(static node => new Uri($"http://{node.Http}"))];

    internal string SecretFile => _folder.File("secret");

    /// <summary>Why the cluster has not started, or null.</summary>
    internal virtual string? Missing => null;

    private protected virtual string[] Flags => [];

    public async ValueTask InitializeAsync()
    {
        if (Missing is not null)
        {
            return;
        }

        Provider = await StartProviderAsync();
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
                    "--cli-client-id", "cli", .. Flags,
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
    internal virtual IProvider Reset()
    {
        Skip.IfMissing(Missing);
        Provider.IsDown = false;
        Provider.RejectsPerson = false;
        Provider.ExpiresAtOnce = false;
        Provider.Groups = ["ops", .. Enumerable.Range(0, 199).Select(static number => $"{number:D42}")];
        return Provider;
    }

    /// <summary>Runs a command, and confirms the given number of user codes.</summary>
    internal async Task<Finished> RunCliAsync(TempDirectory home, string[] command, int node = 0, int codes = 0, UserAgent? person = null)
    {
        await using ChildProcess cli = ChildProcess.Start(
            BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"),
            [.. command, "--addr", $"{Nodes[node].Client}", "--timeout", "1m"],
            home.File(""),
            new Dictionary<string, string> { ["XDG_CONFIG_HOME"] = home.File("") });
        using UserAgent stranger = new(Provider.Issuer);
        for (List<string> seen = []; seen.Count < codes;)
        {
            seen.Add(await cli.Errors.FindAsync(line => line.Contains("open http", StringComparison.Ordinal) && !seen.Contains(line)));
            _ = await (person ?? stranger).ApproveAsync(seen[^1].Split(' ')[^1]);
        }

        return await cli.FinishAsync();
    }

    public virtual async ValueTask DisposeAsync()
    {
        if (Missing is null)
        {
            await Task.WhenAll(Nodes.Select(static node => node.DisposeAsync().AsTask()));
            await Provider.DisposeAsync();
            await Admin.DisposeAsync();
        }

        _folder.Dispose();
    }

    private protected abstract Task<IProvider> StartProviderAsync();
}

public sealed class OpenIddictCluster : SignInCluster
{
    private protected override async Task<IProvider> StartProviderAsync() => await OpenIddictProvider.StartAsync();
}

/// <summary>OpenIddict serves HTTPS here, with a certificate that no system trusts.</summary>
public sealed class PrivateCaCluster : SignInCluster
{
    public PrivateCaCluster()
    {
        TestCertificate files = Authority.Issue("provider", "localhost");
        using X509Certificate2 ephemeral = X509Certificate2.CreateFromPemFile(files.Certificate, files.Key);
        Certificate = X509CertificateLoader.LoadPkcs12(ephemeral.Export(X509ContentType.Pkcs12), password: null);
    }

    internal TestAuthority Authority { get; } = new("company");

    internal X509Certificate2 Certificate { get; }

    private protected override string[] Flags => ["--token-ca", Authority.File];

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        Certificate.Dispose();
        Authority.Dispose();
    }

    private protected override async Task<IProvider> StartProviderAsync() => await OpenIddictProvider.StartAsync(Certificate);
}

public sealed class OidcProviderCluster : SignInCluster
{
    internal override string? Missing => OidcProvider.Missing;

    private protected override string[] Flags => ["--sign-in-parameter", "resource=urn:walrus", "--http-trusted-proxy", "127.0.0.1"];

    internal override OidcProvider Reset()
    {
        OidcProvider provider = (OidcProvider)base.Reset();
        provider.RefreshTokenChars = 43;
        provider.IssuesOpaqueTokens = false;
        return provider;
    }

    private protected override async Task<IProvider> StartProviderAsync() => await OidcProvider.StartAsync();
}
