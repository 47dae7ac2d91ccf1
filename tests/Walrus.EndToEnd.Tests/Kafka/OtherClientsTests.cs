using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Traffic;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kafka;

/// <summary>
/// Kafka's clients of other languages, and old ones, against three nodes. Each runs a small program of the folder Programs, which checks
/// what it reads and names its version.
/// </summary>
[Trait("Run", "long")]
[Trait("Part", "kafka")]
public sealed class OtherClientsTests(ITestOutputHelper output)
{
    /// <summary>The one for which the system's packages are installed.</summary>
    private const string SystemPython = "/usr/bin/python3";

    [Fact]
    public async Task Kcat_OnATour_ReadsWhatItWrote()
    {
        Assert.SkipUnless(await RunsAsync("command -v kcat"), InstalledClients.Missing("kcat"));
        await TourAsync("bash", "tour_kcat.sh");
    }

    [Fact]
    public async Task KafkaJs_OnATour_ReadsWhatItWrote()
    {
        Skip.IfMissing(InstalledClients.KafkaJsMissing);
        await TourAsync("node", "tour.js");
    }

    [Fact]
    public async Task KafkaPython_OnATour_ReadsWhatItWrote()
    {
        Assert.SkipUnless(await RunsAsync($"{SystemPython} -c 'import kafka'"), InstalledClients.Missing("kafka-python"));
        await TourAsync(SystemPython, "tour_kafka_python.py");
    }

    [Fact]
    public async Task LibrdkafkaOfTheSystem_OnATour_ReadsWhatItWrote()
    {
        Assert.SkipUnless(
            await RunsAsync($"{SystemPython} -c 'import confluent_kafka'"), InstalledClients.Missing("confluent-kafka for Python"));
        await TourAsync(SystemPython, "tour_librdkafka.py");
    }

    [Fact]
    public async Task OldLibrdkafka_OnATour_ReadsWhatItWrote()
    {
        Assert.SkipUnless(File.Exists(InstalledClients.OldPython), InstalledClients.Missing("librdkafka 1.9.2"));
        (await TourAsync(InstalledClients.OldPython, "tour_librdkafka.py")).ShouldStartWith("librdkafka 1.9.2");
    }

    private static async Task<bool> RunsAsync(string command)
    {
        await using ChildProcess shell = ChildProcess.Start("sh", ["-c", command], Path.GetTempPath());
        return await shell.WaitForExitAsync() == 0;
    }

    private async Task<string> TourAsync(string interpreter, string program)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await using ChildProcess client = ChildProcess.Start(
            interpreter,
            [InstalledClients.ProgramOf(program), string.Join(',', cluster.Running.Select(cluster.ClientAddress))],
            cluster.Folder,
            new Dictionary<string, string> { ["NODE_PATH"] = InstalledClients.NodeModules });
        Finished tour = await client.FinishAsync();
        tour.ExitCode.ShouldBe(0, $"{tour.Output}\n{tour.Errors}\n{cluster.Logs}");
        tour.Output.ShouldEndWith(" read 100");
        output.WriteLine(tour.Output);
        return tour.Output;
    }
}
