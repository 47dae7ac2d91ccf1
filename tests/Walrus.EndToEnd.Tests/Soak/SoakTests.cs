using System.Globalization;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Soak;

/// <summary><c>make soak</c> runs this on the shipped executables. tests/README.md describes it.</summary>
[Trait("Run", "long")]
[Trait("Part", "soak")]
public sealed class SoakTests
{
    [Fact]
    public async Task Cluster_WithEveryFeatureDuringFaults_AccountsForEveryRecord()
    {
        // Confluent's registry client accepts a private root CA only from the process's trust store.
        string trustStore = RepositoryFile.PathOf("out/soak/ca.crt");
        Assert.SkipWhen(Environment.GetEnvironmentVariable("SSL_CERT_FILE") != trustStore, "start this test with make soak");
        Skip.IfMissing(SlowDisk.Missing);
        using NodeNetwork? network = NodeNetwork.TryCreate(SoakCluster.NodesMax, out string reason);
        Assert.SkipWhen(network is null, reason);
        using SlowDisk slowDisk = await SlowDisk.CreateAsync();
        SoakLog log = new(RepositoryFile.PathOf("out/soak"));
        await using SoakCluster cluster = new(network, slowDisk, log);
        int seed = Setting("WALRUS_SOAK_SEED");
        try
        {
            SoakRun run = new(cluster, await cluster.StartAsync(trustStore), log);
            await run.RunAsync(TimeSpan.FromMinutes(Setting("WALRUS_SOAK_MINUTES")), new Random(seed));
        }
        catch (Exception failure)
        {
            await new SoakPage(log).WriteAsync($"FAILED with seed {seed}: {failure}");
            throw;
        }

        await new SoakPage(log).WriteAsync($"Passed with seed {seed}: {log.Faults.Count} faults in {log.Now.TotalMinutes:F0} minutes.");
    }

    private static int Setting(string name) => int.Parse(Environment.GetEnvironmentVariable(name) ?? "0", CultureInfo.InvariantCulture);
}
