using System.Runtime.Versioning;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Workers;

[SupportedOSPlatform("linux")]
public sealed class PipedWorkerTests
{
    [Fact]
    public async Task Group_WhoseReaderStopsEarly_KeepsEveryJobThatWasNotRead()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await using WalrusClient client = cluster[1].Connect();
        await cluster.RegisterAsync(client, "jobs");
        await Task.WhenAll(Enumerable.Range(1, 300).Select(job => client.PutAsync("jobs", $"{job}").AsTask()));

        (await ConsumeIntoAsync("head -n 2")).ShouldBe("1\n2");
        (await ConsumeIntoAsync("{ read -r job; echo $job; }")).ShouldBe("3");
        (await ConsumeIntoAsync("cat")).ShouldBe(string.Join('\n', Enumerable.Range(4, 297)));

        async Task<string> ConsumeIntoAsync(string reader)
        {
            string script = $"\"$0\" consume jobs --group mail --timeout 1m --addr {cluster.ClientAddress(1)} | {reader}";
            await using ChildProcess shell =
                ChildProcess.Start("sh", ["-c", script, BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli")], cluster.Folder);
            return (await shell.FinishAsync()).Output.TrimEnd();
        }
    }
}
