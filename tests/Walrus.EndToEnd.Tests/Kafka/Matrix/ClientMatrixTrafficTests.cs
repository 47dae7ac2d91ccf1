namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>Each client writes and follows a topic. The tests of a theory share one run of all clients.</summary>
[Trait("Run", "long")]
[Trait("Part", "kafka-matrix")]
[Collection(nameof(Matrix))]
public sealed class ClientMatrixTrafficTests(ITestOutputHelper output)
{
    private static readonly Lazy<Task<IReadOnlyList<ClientTraffic>>> OnWalrus = new(static () => TrafficRun.RunAsync(new WalrusCluster()));
    private static readonly Lazy<Task<IReadOnlyList<ClientTraffic>>> OnKafka = new(static () => TrafficRun.RunAsync(new ApacheKafka(3)));

    public static TheoryData<string> Clients => MatrixClient.Names;

    [Theory]
    [MemberData(nameof(Clients))]
    public Task Client_ThroughRolloversADrainAndAFailover_BehavesAsOnKafka(string client) => CheckAsync(client, OnWalrus);

    [Theory]
    [MemberData(nameof(Clients))]
    public Task Client_OnApacheKafka_MeetsTheSameExpectations(string client)
    {
        Skip.IfMissing(ShareProgram.Missing);
        return CheckAsync(client, OnKafka);
    }

    private async Task CheckAsync(string name, Lazy<Task<IReadOnlyList<ClientTraffic>>> run)
    {
        MatrixClient client = MatrixClient.Require(name);

        ClientTraffic traffic = (await run.Value).Single(each => each.Client == client);

        output.WriteLine($"{name} {traffic.Driver.Version} sent {traffic.Driver.Results.Count} records");
        output.WriteLine(string.Join('\n', traffic.Tolerated));
        traffic.Faults.ShouldBeEmpty(traffic.Driver.Log);
    }
}
