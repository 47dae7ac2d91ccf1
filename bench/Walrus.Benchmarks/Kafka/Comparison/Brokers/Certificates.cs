using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Benchmarks.Kafka.Comparison.Brokers;

/// <summary>A CA and a PEM certificate for each node on the loopback.</summary>
internal sealed record Certificates(string Folder)
{
    public string CaFile => Path.Combine(Folder, "ca.crt");

    public static async Task<Certificates> CreateAsync(string folder, IEnumerable<int> nodes, CancellationToken token)
    {
        await using ChildProcess cli = ChildProcess.Start(
            BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"),
            ["certs", "new", folder, .. nodes.SelectMany(static node => (string[])["--node", $"{node}=127.0.0.1"])],
            Path.GetTempPath());
        Finished end = await cli.FinishAsync().WaitAsync(token);
        return end.ExitCode == 0 ? new(folder) : throw new InvalidOperationException($"walrus-cli created no certificates.\n{end.Errors}");
    }

    public string FolderOf(int node) => Path.Combine(Folder, $"node-{node}");
}
