using System.Diagnostics;
using System.Net.Http.Json;
using Walrus.Client;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.ReadmeTests;

public sealed class SampleTests : IDisposable
{
    private readonly Sandbox _sandbox = new();

    public void Dispose() => _sandbox.Dispose();

    [Theory]
    [InlineData("docs/testing.md", "tests/Walrus.Broker.Tests/ShopTests.cs")]
    [InlineData("docs/scheduling.md", "tests/Walrus.Broker.Tests/Schedules/ReminderTests.cs")]
    [InlineData("docs/engine.md", "samples/EmbeddedLog/Program.cs")]
    [InlineData("docs/getting-started.md", "samples/Service/Program.cs")]
    [InlineData("docs/dotnet-client.md", "samples/Client/Program.cs")]
    [InlineData("docs/getting-started.md", "samples/Kafka/Program.cs")]
    [InlineData("README.md", "samples/InProcess/Program.cs")]
    [InlineData("src/Walrus.Broker/PACKAGE.md", "samples/InProcess/Program.cs")]
    [InlineData("docs/engine.md", "samples/Consumer/Program.cs")]
    [InlineData("src/Walrus.Storage/README.md", "samples/EmbeddedLog/Program.cs")]
    [InlineData("README.md", "samples/Worker/Program.cs")]
    [InlineData("docs/dotnet-client.md", "samples/Service/Program.cs")]
    [InlineData("src/Walrus.Client/PACKAGE.md", "samples/Service/Program.cs")]
    [InlineData("docs/dotnet-client.md", "samples/Recipes/AvroRecordSerializer.cs")]
    [InlineData("docs/dotnet-client.md", "tests/Walrus.Client.Tests/InvoicingTests.cs")]
    public void Document_ShowsTheSample_WordForWord(string document, string sample) =>
        MarkedText.Block(RepositoryFile.Read(document), $"sample: {sample}").ShouldBe(MarkedText.Region(RepositoryFile.Read(sample)));

    [Fact]
    public async Task EmbeddedLog_RunTwice_StoresAndReadsEachOrderOnce()
    {
        Finished first = await _sandbox.RunAsync(BuiltProgram.PathOf("samples/EmbeddedLog", "Walrus.Samples.EmbeddedLog"));
        Finished second = await _sandbox.RunAsync(BuiltProgram.PathOf("samples/EmbeddedLog", "Walrus.Samples.EmbeddedLog"));

        first.ShouldBe(new Finished(0, "stored at offset 0, safe on: Disk\nbilling 0: two herrings\n", ""));
        second.ShouldBe(new Finished(0, "stored at offset 1, safe on: Disk\nbilling 1: two herrings\n", ""));
    }

    [Fact]
    public async Task InProcess_WithABrokerOfItsOwn_StoresAnOrder() =>
        (await _sandbox.RunAsync(BuiltProgram.PathOf("samples/InProcess", "Walrus.Samples.InProcess")))
            .ShouldBe(new Finished(0, "Persisted at offset 0\n", ""));

    [Fact]
    public async Task Consumer_RunTwice_DoesEachJobOnce()
    {
        Finished first = await _sandbox.RunAsync(BuiltProgram.PathOf("samples/Consumer", "Walrus.Samples.Consumer"));
        Finished second = await _sandbox.RunAsync(BuiltProgram.PathOf("samples/Consumer", "Walrus.Samples.Consumer"));

        first.ShouldBe(new Finished(0, Output(0), ""));
        second.ShouldBe(new Finished(0, Output(3), ""));

        static string Output(int from) =>
            $"new: {from}\nnew: {from + 1}\nnew: {from + 2}\njob {from}: wash\njob {from + 1}: iron\njob {from + 2}: fold\n"
            + $"{from + 3} jobs so far, the worker stands at {from + 3}\n";
    }

    [Theory]
    [InlineData("Client", "hello\nhello again\n")]
    [InlineData("Kafka", "two herrings\n")]
    public async Task Client_AgainstABroker_PutsAndConsumes(string client, string prints)
    {
        await using ChildProcess broker = await _sandbox.StartBrokerAsync();

        Finished sample =
            await _sandbox.RunAsync(BuiltProgram.PathOf($"samples/{client}", $"Walrus.Samples.{client}"), _sandbox.ClientAddress);

        string said = client == "Kafka" ? "" : sample.Errors; // Kafka's client logs its retries there.
        (sample with { Errors = said }).ShouldBe(new Finished(0, prints, ""), $"{sample.Errors}{broker.Errors.Text}");
    }

    [Fact]
    public async Task Service_AskedForAnOrder_StoresItAndHandlesIt()
    {
        await using ChildProcess broker = await _sandbox.StartBrokerAsync();
        using Process service = _sandbox.Start(
            BuiltProgram.PathOf("samples/Service", "Walrus.Samples.Service"),
            "--urls",
            "http://127.0.0.1:0",
            "--ConnectionStrings:walrus",
            _sandbox.ClientAddress);
        try
        {
            string address = (await LineWithAsync(service, "Now listening on: ")).Split("on: ")[1];
            await using WalrusClient client = new(new WalrusClientOptions { Address = _sandbox.ClientAddress });
            await Wait.UntilAsync(
                async () => await client.StateAsync("orders") is not null,
                "the service's consumer has created the topic",
                () => broker.Errors.Text);

            using HttpClient http = new();
            (await http.PostAsJsonAsync($"{address}/orders", new { customer = "7", item = "herrings" })).IsSuccessStatusCode.ShouldBeTrue();
            _ = await LineWithAsync(service, "charged for herrings");
        }
        finally
        {
            service.Kill();
            await service.WaitForExitAsync();
        }
    }

    [Fact]
    public async Task AvroValues_WithABrokerOfItsOwn_ReadsWhatItProduced() =>
        (await _sandbox.RunAsync(BuiltProgram.PathOf("samples/Recipes", "Walrus.Samples.Recipes"), "AvroValues"))
            .ShouldBe(new Finished(0, "two herrings, schema version 1\n", ""));

    [Fact]
    public Task Worker_WithOrdersOfOneKey_HandlesThemInOrder() =>
        RunWorkerAsync(BuiltProgram.PathOf("samples/Worker", "Walrus.Samples.Worker"));

    /// <summary>Needs gcc or clang. A trimming or AOT warning fails the build.</summary>
    [Fact]
    [Trait("Run", "long")]
    public async Task Worker_AsNativeAot_HandlesOrdersInOrder()
    {
        IEnumerable<string> source = MarkedText.Block(RepositoryFile.Read("README.md"), "sample: samples/Worker/Program.cs");

        await RunWorkerAsync(await PublishNativeAsync(string.Join('\n', source)));
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task SeveralEventTypes_AsNativeAot_ReachTheirHandlers()
    {
        string program = await PublishNativeAsync("""
            using System.Text.Json.Serialization;
            using Walrus.Client;

            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Services.AddWalrus(args[0]).AddJsonContext(AppJson.Default)
                .AddQueueHandler<Placed, Billing>("orders", "billing", queue => (queue.OrderByKey, queue.SkipUnhandledTypes) = (true, true))
                .AddQueueHandler<Paid, Billing>("orders", "billing");
            using IHost host = builder.Build();
            await host.StartAsync();
            IRecordProducer producer = host.Services.GetRequiredService<IRecordProducer>();
            await producer.ProduceAsync("orders", "7", new Placed("herrings") { Extras = { "salt" } }.ShipTo(new("Oslo")));
            await producer.ProduceAsync<OrderEvent>("orders", "7", new Shipped("by sea"));
            await producer.ProduceAsync<OrderEvent>("orders", "7", new Paid(12));
            await host.WaitForShutdownAsync();

            [JsonDerivedType(typeof(Placed), "placed")]
            [JsonDerivedType(typeof(Paid), "paid")]
            [JsonDerivedType(typeof(Shipped), "shipped")]
            abstract record OrderEvent;
            record Placed(string Item) : OrderEvent
            {
                public List<string> Extras { get; } = [];
                public Address? Address { get; private set; }
                public Placed ShipTo(Address address) => this with { Address = address };
            }
            record Address(string City);
            record Paid(int Amount) : OrderEvent;
            record Shipped(string Route) : OrderEvent;

            [JsonSerializable(typeof(OrderEvent))]
            partial class AppJson : JsonSerializerContext;

            class Billing(IHostApplicationLifetime lifetime) : IRecordHandler<Placed>, IRecordHandler<Paid>
            {
                public Task HandleAsync(QueueRecord<Placed> record, CancellationToken _) =>
                    Console.Out.WriteLineAsync($"{record.Value.Item} with {record.Value.Extras[0]} to {record.Value.Address?.City}");

                public async Task HandleAsync(QueueRecord<Paid> record, CancellationToken _)
                {
                    await Console.Out.WriteLineAsync($"{record.Value.Amount}");
                    lifetime.StopApplication();
                }
            }
            """);
        await using ChildProcess broker = await _sandbox.StartBrokerAsync();

        (await _sandbox.RunAsync(program, _sandbox.ClientAddress)).ShouldBe(new Finished(0, "herrings with salt to Oslo\n12\n", ""));
    }

    private async Task<string> PublishNativeAsync(string source)
    {
        string libraries = Path.GetDirectoryName(BuiltProgram.PathOf("samples/Worker", "Walrus.Samples.Worker"))!;
        await File.WriteAllTextAsync(Path.Combine(_sandbox.Folder, "Program.cs"), source);
        await File.WriteAllTextAsync(Path.Combine(_sandbox.Folder, "worker.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <PublishAot>true</PublishAot>
                <InvariantGlobalization>true</InvariantGlobalization>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                <NuGetAudit>false</NuGetAudit>
                <RestoreConfigFile>{RepositoryFile.PathOf("nuget.config")}</RestoreConfigFile>
                <RestorePackagesPath>{PackageTests.PackageCache}</RestorePackagesPath>
              </PropertyGroup>
              <ItemGroup>
                <Reference Include="{libraries}/*.dll" Exclude="{libraries}/Walrus.Samples.Worker.dll" />
              </ItemGroup>
            </Project>
            """);

        Finished published = await _sandbox.RunAsync("/usr/bin/env", "dotnet", "publish", "-o", "native", "--disable-build-servers");

        published.ExitCode.ShouldBe(0, published.Output + published.Errors);
        Directory.GetFiles(Path.Combine(_sandbox.Folder, "native"), "*.dll").ShouldBeEmpty();
        return Path.Combine(_sandbox.Folder, "native", "worker");
    }

    private async Task RunWorkerAsync(string program)
    {
        await using ChildProcess broker = await _sandbox.StartBrokerAsync();
        await using WalrusConnection walrus = new(_sandbox.ClientAddress);
        await walrus.Producer.ProduceAsync("orders", "7", "not JSON");
        int[] counts = [.. Enumerable.Range(1, 30)];
        await Task.WhenAll(counts.Select(count => walrus.Producer.ProduceAsync("orders", "7", new { Item = "herrings", Count = count })));
        using Process worker = _sandbox.Start(program, "--ConnectionStrings:walrus", _sandbox.ClientAddress);
        try
        {
            foreach (int count in counts)
            {
                (await LineWithAsync(worker, " pays for ")).ShouldEndWith($"7 pays for {count} herrings");
            }

            (await walrus.Reader.ReadAsync<string>("billing.dead").SingleAsync()).Value.ShouldBe("not JSON");
        }
        finally
        {
            worker.Kill();
            await worker.WaitForExitAsync();
        }
    }

    private static async Task<string> LineWithAsync(Process program, string words)
    {
        while (await program.StandardOutput.ReadLineAsync().WaitAsync(Wait.Timeout) is { } line)
        {
            if (line.Contains(words, StringComparison.Ordinal))
            {
                return line;
            }
        }

        throw new InvalidOperationException($"The program ended without saying '{words}'.");
    }

    [Theory]
    [InlineData("no mark")]
    [InlineData("<!-- x -->\nno block")]
    [InlineData("<!-- x -->\n```sh\nnever closed")]
    public void Block_MissingOrOpen_Throws(string document) => Should.Throw<FormatException>(() => MarkedText.Block(document, "x"));

    [Fact]
    public void Block_AfterItsMark_IsFoundAmongOthers() =>
        MarkedText.Block("```sh\nother\n```\n<!-- x -->\n```sh\na\n\nb\n```\nc\n", "x").ShouldBe(["a", "", "b"]);
}
