using System.Diagnostics;
using Walrus.Client;
using Walrus.Testing.Programs;

namespace Walrus.Broker.Tests;

public sealed class CliPipeTests
{
    [Fact]
    public async Task Follow_AfterItsPipeIsClosed_ExitsAtTheNextRecord()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
        await client.PutAsync("logs", "Zoë");
        string[] arguments = ["consume", "logs", "--follow", "--addr", broker.Address, "--timeout", "1m"];
        using Process cli =
            Process.Start(BuiltProgram.StartInfo(BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"), arguments, Path.GetTempPath()))!;
        try
        {
            (await cli.StandardOutput.ReadLineAsync().Soon()).ShouldBe("Zoë");

            cli.StandardOutput.Close();

            // A process that another test is starting can hold the pipe open for a moment.
            await Wait.UntilAsync(async () => (await client.PutAsync("logs", new EntryData("next"))).Offset >= 0 && cli.HasExited);
            cli.ExitCode.ShouldBe(0, await cli.StandardError.ReadToEndAsync());
        }
        finally
        {
            cli.Kill();
        }
    }
}
