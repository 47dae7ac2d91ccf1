using System.IO.Compression;
using System.Reflection;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Walrus.Testing.Programs;

namespace Walrus.ReadmeTests;

/// <summary>
/// The packages of this build, used from outside of the checkout, with a package cache of their own. What they need from elsewhere comes
/// from the cache that this build was restored to, so that no network is asked.
/// </summary>
public sealed class PackageTests : IDisposable
{
    private readonly Sandbox _sandbox = new();

    internal static string PackageCache =>
        typeof(PackageTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(item => item.Key == "PackageCache").Value!;

    public void Dispose() => _sandbox.Dispose();

    [Fact]
    [Trait("Run", "long")]
    public async Task Packages_OfTheReadme_RunAProgramAndAToolElsewhere()
    {
        string packages = Path.Combine(_sandbox.Folder, "out", "packages");
        Finished packed = await _sandbox.RunAsync(RepositoryFile.PathOf("eng/pack"), packages, "--no-build");
        packed.ExitCode.ShouldBe(0, packed.Output + packed.Errors);
        string[] incomplete = [.. Directory.EnumerateFiles(packages, "*.nupkg").SelectMany(Lacks)];
        incomplete.ShouldBeEmpty();
        Directory.EnumerateFiles(packages, "*.snupkg").Count().ShouldBeGreaterThan(8);

        // A later release of another package must not change this commit's result.
        const string Kafka = "Confluent.Kafka";
        IEnumerable<string> block = MarkedText.Block(RepositoryFile.Read("README.md"), "packages")
            .Select(static line => line.EndsWith(Kafka, StringComparison.Ordinal) ? $"{line} --version {VersionOf(Kafka)}" : line);
        await File.WriteAllLinesAsync(
            Path.Combine(_sandbox.Folder, "Program.cs"), MarkedText.Region(RepositoryFile.Read("samples/InProcess/Program.cs")));
        Finished program = await RunAsync([.. block, "cp ../Program.cs .", "dotnet run"]);
        (program with { Output = program.Output.Split('\n')[^2] }).ShouldBe(new Finished(0, "Persisted at offset 0", ""), program.Output);

        IReadOnlyList<string> install = MarkedText.Block(RepositoryFile.Read("README.md"), "install");
        Finished tool = await RunAsync([install[0], install[1], install[2], "~/walrus/walrus-cli --version", "~/walrus/walrus --version"]);
        string package = Path.GetFileNameWithoutExtension(Directory.GetFiles(packages, "walrus-cli.*.nupkg").Single());

        // A fourth number marks uncommitted changes, and is not in the assemblies that were built before.
        string version = string.Join('.', package.Split('.')[1..4]);
        (tool with { Output = string.Join(", ", tool.Output.Split('\n')[^3..^1]) })
            .ShouldBe(new Finished(0, $"{version}, walrus {version}", ""), tool.Output);
    }

    /// <summary>
    /// The ways in that the README shows, each a program outside of the checkout. That of Kafka clients needs no package of ours.
    /// </summary>
    [Theory]
    [Trait("Run", "long")]
    [InlineData("web", "Walrus.Client", "samples/Service/Program.cs", "dotnet build --verbosity quiet && echo built", "built")]
    [InlineData("console", "Walrus.Storage", "samples/EmbeddedLog/Program.cs", "dotnet run", "billing 0: two herrings")]
    public async Task Package_OfAWayIn_IsAllThatItsProgramNeeds(string template, string package, string sample, string run, string prints)
    {
        string packages = Path.Combine(_sandbox.Folder, "out", "packages");
        (await _sandbox.RunAsync(RepositoryFile.PathOf("eng/pack"), packages, "--no-build")).ExitCode.ShouldBe(0);
        await File.WriteAllLinesAsync(Path.Combine(_sandbox.Folder, "Program.cs"), MarkedText.Region(RepositoryFile.Read(sample)));

        Finished program = await RunAsync(
        [
            $"mkdir program && cd program && dotnet new {template}",
            $"dotnet new nugetconfig && dotnet nuget add source \"{packages}\" --name walrus",
            $"dotnet add package {package}",
            "cp ../Program.cs .",
            run,
        ]);

        (program with { Output = program.Output.Split('\n')[^2] }).ShouldBe(new Finished(0, prints, ""), program.Output);
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task BrokerPackage_BesideOlderTelemetryAndTokenPackages_RunsWithTheSharedFramework()
    {
        string packages = Path.Combine(_sandbox.Folder, "out", "packages");
        (await _sandbox.RunAsync(RepositoryFile.PathOf("eng/pack"), packages, "--no-build")).ExitCode.ShouldBe(0);
        await WriteProjectAsync("program", "Microsoft.NET.Sdk", "Walrus.Broker", """
            await using var broker = await Walrus.Broker.WalrusBroker.StartAsync();
            Console.WriteLine("started");
            """);

        Finished run = await RunAsync(
        [
            $"cd program && cp '{RepositoryFile.PathOf("nuget.config")}' . && dotnet nuget add source '{packages}' --name walrus",
            "dotnet add package OpenTelemetry.Exporter.OpenTelemetryProtocol --version 1.15.3 --no-restore",
            "dotnet add package System.IdentityModel.Tokens.Jwt --version 8.14.0 --no-restore",
            "dotnet run",
        ]);

        run.Output.ShouldEndWith("started\n", customMessage: run.Output + run.Errors);
        Directory.GetFiles(Path.Combine(_sandbox.Folder, "program", "bin"), "Microsoft.Extensions.*", SearchOption.AllDirectories)
            .ShouldBeEmpty();
    }

    /// <summary>
    /// An app host and a worker as the package's readme shows them. The second run finds the data of the first, and changes a topic. The
    /// broker rejects a topic of the third. Aspire's packages come from nuget.org.
    /// </summary>
    [Fact]
    [Trait("Run", "long")]
    public async Task AspirePackage_InAnAppHost_RunsABrokerThatAWorkerWaitsForAndReaches()
    {
        string packages = Path.Combine(_sandbox.Folder, "out", "packages");
        (await _sandbox.RunAsync(RepositoryFile.PathOf("eng/pack"), packages, "--no-build")).ExitCode.ShouldBe(0);
        await WriteAspireProjectsAsync(RepositoryFile.Read("src/Walrus.Aspire/README.md"));

        Finished run = await RunAsync(
        [
            .. SetUpAspire(packages),
            $"dotnet add worker package Confluent.Kafka --version {VersionOf("Confluent.Kafka")} --no-restore",
            "dotnet build worker --verbosity quiet && cd host",
            "dotnet run -- 1 delete && dotnet run --no-build -- 2 compact && dotnet run --no-build -- 2 shred",
        ]);

        run.ExitCode.ShouldBe(0, run.Output + run.Errors);
        (await File.ReadAllLinesAsync(Path.Combine(_sandbox.Folder, "said"))).ShouldBe(
            [
                "offsets 0 1; logs 1, orders 3, prices 1 delete; True []", "Finished Healthy Walrus console",
                "offsets 2 3; logs 1, orders 3, prices 2 compact; True []", "Finished Healthy Walrus console",
                "FailedToStart Healthy Walrus console",
            ],
            run.Output);
        run.Output.ShouldContain("WithTopic(\"prices\") failed");
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task AspirePackage_InAPublishedManifest_IsAConnectionStringInsteadOfTheBroker()
    {
        string packages = Path.Combine(_sandbox.Folder, "out", "packages");
        (await _sandbox.RunAsync(RepositoryFile.PathOf("eng/pack"), packages, "--no-build")).ExitCode.ShouldBe(0);
        await WriteProjectAsync("worker", "Microsoft.NET.Sdk", "Walrus.Client", "return;");
        await WriteProjectAsync("host", "Microsoft.NET.Sdk", "Walrus.Aspire", $"""
            var builder = DistributedApplication.CreateBuilder(args);
            {string.Join('\n', MarkedText.Block(RepositoryFile.Read("src/Walrus.Aspire/README.md"), "app host"))}
            builder.Build().Run();
            """);
        string manifest = Path.Combine(_sandbox.Folder, "manifest.json");

        Finished run = await RunAsync(
            [.. SetUpAspire(packages), $"dotnet run --project host -- --publisher manifest --output-path '{manifest}'"]);

        run.ExitCode.ShouldBe(0, run.Output + run.Errors);
        JsonObject resources = JsonNode.Parse(await File.ReadAllTextAsync(manifest))!["resources"]!.AsObject();
        resources.Select(resource => $"{resource.Key} {resource.Value!["type"]}").ShouldBe(["log parameter.v0", "worker project.v0"]);
        resources["worker"]!["env"]!.AsObject().Select(variable => $"{variable.Key}={variable.Value}")
            .Where(variable => variable.Contains("{log.", StringComparison.Ordinal))
            .ShouldBe(["ConnectionStrings__log={log.connectionString}", "LOG_BOOTSTRAPSERVERS={log.connectionString}"]);
    }

    /// <summary>
    /// The Debian package as it is unpacked on a machine without .NET. systemd itself is not there: its own checker reads the unit.
    /// </summary>
    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "debian")]
    public async Task DebianPackage_WithoutDotNet_HoldsABrokerAndItsClientAndAUnit()
    {
        // The part native of eng/test-all has built the native package already.
        string? native = Path.GetDirectoryName(Environment.GetEnvironmentVariable("WALRUS_PROGRAMS"));
        string folder = native ?? Path.Combine(_sandbox.Folder, "standalone");
        if (native is null)
        {
            // It restores the checkout's projects, which must not come to name a cache that goes with the sandbox.
            Finished made = await _sandbox.RunAsync(
                "/usr/bin/env", $"NUGET_PACKAGES={PackageCache}", RepositoryFile.PathOf("eng/standalone"), folder, "linux-x64-jit");
            made.ExitCode.ShouldBe(0, made.Output + made.Errors);
        }

        Finished run = await _sandbox.RunAsync(
            "/usr/bin/env",
            "-i",
            "PATH=/usr/bin:/bin",
            "DOTNET_ROOT=/nowhere",
            $"HOME={_sandbox.Folder}",
            "/bin/bash",
            "-c",
            $"""
                set -e
                dpkg-deb -x '{folder}'/walrus_*_amd64*.deb installed
                sed -i "s|/usr/bin/walrus|$PWD/installed&|" installed/usr/lib/systemd/system/walrus.service
                if command -v systemd-analyze >/dev/null; then systemd-analyze verify installed/usr/lib/systemd/system/walrus.service; fi
                installed/usr/bin/walrus --data-dir data --client-port {_sandbox.ClientPort} --raft-port 0 --no-http 2>walrus.log >ready &
                until [ -s ready ]; do kill -0 $!; sleep 0.1; done
                installed/usr/bin/walrus-cli --addr {_sandbox.ClientAddress} register orders
                installed/usr/bin/walrus-cli --addr {_sandbox.ClientAddress} put orders 'two herrings'
                installed/usr/bin/walrus-cli --addr {_sandbox.ClientAddress} get orders
                installed/usr/bin/walrus-cli --addr {_sandbox.ClientAddress} mirror status {_sandbox.ClientAddress} orders |
                    grep -q 'same cluster'
                kill $!
                wait $!
                """);

        run.ShouldBe(new Finished(0, "OK\nOK\ntwo herrings\n", ""));
    }

    /// <summary>The orchestrator comes with Aspire's CLI. The app host runs by itself, so that the CLI sends no telemetry.</summary>
    private static string[] SetUpAspire(string packages) =>
    [
        $"dotnet new nugetconfig && dotnet nuget add source \"{packages}\" --name walrus",
        "dotnet nuget add source --name public --configfile nuget.config https://api.nuget.org/v3/index.json",
        $"dotnet tool install Aspire.Cli --version {VersionOf("Aspire.Hosting")} --tool-path tools",
        "export PATH=\"$PWD/tools:$PATH\" ASPIRE_CLI_TELEMETRY_OPTOUT=true ASPIRE_SUPPRESS_CLI_RUN_HOOK=true",
        $"dotnet add host package Aspire.Hosting.AppHost --version {VersionOf("Aspire.Hosting")} --no-restore",
    ];

    private static string VersionOf(string package) =>
        XDocument.Parse(RepositoryFile.Read("Directory.Packages.props")).Descendants("PackageVersion")
            .Single(item => (string?)item.Attribute("Include") == package).Attribute("Version")!.Value;

    private async Task WriteAspireProjectsAsync(string readme)
    {
        await WriteProjectAsync("worker", "Microsoft.NET.Sdk.Web", "Walrus.Client", $$"""
            using Walrus.Client;
            using K = Confluent.Kafka;

            var builder = Host.CreateApplicationBuilder(args);
            {{string.Join('\n', MarkedText.Block(readme, "worker"))}}
            var settings = builder.Configuration;
            var kafka = new K.ClientConfig { BootstrapServers = settings.GetConnectionString("log") };
            using var admin = new K.AdminClientBuilder(kafka).Build();
            var topics = admin.GetMetadata(TimeSpan.FromMinutes(1)).Topics.Select(one => $"{one.Topic} {one.Partitions.Count}").Order();
            var prices = await admin.DescribeConfigsAsync([new() { Type = K.Admin.ResourceType.Topic, Name = "prices" }]);
            using var producer = new K.ProducerBuilder<K.Null, string>(kafka).Build();
            var first = await producer.ProduceAsync(new K.TopicPartition("orders", 2), new() { Value = "one herring" });
            var walrus = builder.Build().Services.GetRequiredService<IRecordProducer>();
            var second = await walrus.ProduceAsync("orders", new ProducerRecord<string>(null, "two herrings") { Partition = 2 });
            bool isSame = kafka.BootstrapServers == settings["LOG_BOOTSTRAPSERVERS"]
                && kafka.BootstrapServers == $"{settings["LOG_HOST"]}:{settings["LOG_PORT"]}";
            string subjects = await new HttpClient().GetStringAsync(settings["LOG_SCHEMAREGISTRYURL"] + "/subjects");
            string described = $"{string.Join(", ", topics)} {prices[0].Entries["cleanup.policy"].Value}";
            File.AppendAllText("../said", $"offsets {first.Offset} {second.Offset}; {described}; {isSame} {subjects}\n");
            """);
        await WriteProjectAsync("host", "Microsoft.NET.Sdk", "Walrus.Aspire", $$"""
            var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { DisableDashboard = true });
            {{string.Join('\n', MarkedText.Block(readme, "app host"))}}
            log.WithTopic("prices", int.Parse(args[0]), new Dictionary<string, string> { ["cleanup.policy"] = args[1] });
            await using var app = builder.Build();
            await app.StartAsync();
            string worker = await app.ResourceNotifications.WaitForResourceAsync("worker", KnownResourceStates.TerminalStates);
            app.ResourceNotifications.TryGetCurrentState("log", out var broker);
            string link = broker!.Snapshot.Urls.Single(url => url.Name == "http").DisplayProperties.DisplayName;
            File.AppendAllText("../said", $"{worker} {broker.Snapshot.HealthReports.Single().Status} {link}\n");
            await app.StopAsync();
            """);
    }

    private async Task WriteProjectAsync(string name, string sdk, string package, string program)
    {
        string folder = Directory.CreateDirectory(Path.Combine(_sandbox.Folder, name)).FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, "Program.cs"), program);
        await File.WriteAllTextAsync(Path.Combine(folder, $"{name}.csproj"), $"""
            <Project Sdk="{sdk}">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="{package}" Version="0.*" />
              </ItemGroup>
            </Project>
            """);
    }

    /// <summary>What a package should have and does not.</summary>
    private static IEnumerable<string> Lacks(string package)
    {
        using ZipArchive archive = ZipFile.OpenRead(package);
        using Stream file = archive.Entries.Single(entry => entry.FullName.EndsWith(".nuspec", StringComparison.Ordinal)).Open();
        XElement metadata = XDocument.Load(file).Root!.Elements().First();
        string? Of(string name) => metadata.Elements().FirstOrDefault(element => element.Name.LocalName == name)?.Value;
        if (Of("readme") is not { } readme || archive.GetEntry(readme) is null)
        {
            yield return $"{Path.GetFileName(package)}: readme";
        }

        if (Of("license") != "MIT")
        {
            yield return $"{Path.GetFileName(package)}: license";
        }

        if (Of("description") is null or "Package Description")
        {
            yield return $"{Path.GetFileName(package)}: description";
        }

        if (metadata.Elements().FirstOrDefault(element => element.Name.LocalName == "repository")?.Attribute("commit")?.Value.Length != 40)
        {
            yield return $"{Path.GetFileName(package)}: commit";
        }
    }

    /// <summary>
    /// Runs commands in one shell, up to the first that fails. The packages are made already, and the public source is this build's cache.
    /// </summary>
    private Task<Finished> RunAsync(IEnumerable<string> commands)
    {
        string useCache = $"sed -i 's|https://api.nuget.org/v3/index.json|{PackageCache}|' nuget.config";
        IEnumerable<string> lines = commands.Select(line => line switch
        {
            "dotnet pack" => "true",
            "cd $HOME/herrings" => $"{line} && {useCache}",
            _ => line.Replace("dotnet new nugetconfig &&", $"dotnet new nugetconfig && {useCache} &&", StringComparison.Ordinal),
        });
        return _sandbox.RunAsync(
            "/bin/bash",
            "-c",
            $"set -e\nexport DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false "
                + $"DOTNET_CLI_TELEMETRY_OPTOUT=1\nunset NUGET_PACKAGES\n{string.Join('\n', lines)}");
    }
}
