using System.Text.Json.Nodes;
using Walrus.Cli.Tests.Import;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;

namespace Walrus.Cli.Tests.Commands;

/// <summary>Commands without effect and doubtful input, against an embedded broker. In a command, <c>$</c> is a unique name.</summary>
public sealed class WarningTests(ConversionTests.Server server) : IClassFixture<ConversionTests.Server>
{
    private readonly string _name = $"t{Guid.NewGuid():N}";

    [Theory]
    [InlineData("topics configure $ retention.ms=3M", "minutes or months")]
    [InlineData("topics create $ delete.retention.ms=3M", "minutes or months")]
    [InlineData("cluster defaults retention_age=3M", "minutes or months")]
    [InlineData("consume $ --from @-3M", "minutes or months")]
    [InlineData("groups reset g --to @1767225600", "@1767225600000")]
    [InlineData("groups reset g --to @1767225600000000", "write @1767225600000")]
    [InlineData("groups reset g --to @20260131", "@2026-01-31T00:00:00Z")]
    [InlineData("groups reset g --to @2026", "@2026-01-01T00:00:00Z")]
    [InlineData("groups reset g --to @202602", "@2026-02-01T00:00:00Z")]
    [InlineData("consume $ --key customer-7", "--record-key")]
    [InlineData("tail $ --key customer-7", "--record-key")]
    [InlineData("consume $ -k a --group g", "--record-key")]
    [InlineData("import - -t $ --delimiter |", "--format csv")]
    [InlineData("export $ --include-undecided", "--data-dir")]
    [InlineData("topics configure $ retention.ms=1d retention_age=2d", "same setting")]
    [InlineData("topics create acks=leader", "topic's name")]
    [InlineData("topics create $2 -r 1 replication_factor=3", "contradicts")]
    [InlineData("put $ -k a --nul", "'--nul' is not an option")]
    [InlineData("groups delete $ $ --kind kafka", "all topics")]
    public async Task Command_WithAmbiguousInput_IsRejected(string command, string advice)
    {
        var result = await RunAsync(command);

        result.Code.ShouldBe(2);
        result.Error.ShouldContain(advice);
    }

    [Theory]
    [InlineData("topics configure $ retention.ms=3m", "retention.ms: 3 minutes")]
    [InlineData("topics configure $ retention.ms=604800", "about 10.1 minutes")]
    [InlineData("topics configure $ retention_age=7D", "7 days")]
    [InlineData("topics configure $ retention_bytes=0", "unlimited")]
    [InlineData("topics configure $ retention.bytes=10", "10 bytes")]
    [InlineData("register $ --partitions 9", "count of 3")]
    [InlineData("consume $ --from @1767225600000", "2026-01-01T00:00:00Z")]
    [InlineData("consume $ --from @0", "1970-01-01")]
    [InlineData("consume $ --from @2999-01-01", "future")]
    [InlineData("consume $ --from 99", "using offset 0")]
    [InlineData("groups reset $ -t $ --kind native --to 1767225600000", "using offset 0")]
    [InlineData("groups reset $ -t $ --kind kafka --to start; consume $ --group $", "is a Kafka group")]
    [InlineData("groups reset $ -t $ --kind kafka --to start -p 0; groups delete-offsets $ -t $ -p 1", "nothing changed")]
    [InlineData("groups seek $ misspelled start", "created")]
    [InlineData("groups seek $ $ start; groups seek $ $ start", "already")]
    [InlineData("groups seek $ $ start; groups reset $ --to start", "already")]
    [InlineData("put $ --null", "deletes nothing")]
    [InlineData("produce $", "nothing changed")]
    [InlineData("node undrain 1", "nothing changed")]
    [InlineData("access open", "nothing changed")]
    [InlineData("topics --password-file unused", "--user")]
    [InlineData("users create $ --no-password --login-by token --generate", "ignored")]
    [InlineData("users create $ --generate; grants add $x produce $", "did you mean")]
    [InlineData("users create $ --generate --role admin; grants add $ produce $", "administrator")]
    [InlineData("grants add $ produce $ --from 10.0.0.0/33", "matches no client")]
    [InlineData("grants add $ produce a,b", "literally")]
    [InlineData("grants add $ all * --deny; grants add $ produce $", "overrides")]
    [InlineData("grants add $ produce orders*; grants remove $ produce orders", "no grant matches")]
    [InlineData("grants add $ all *; grants add $ produce a; grants remove $ produce a", "still applies")]
    [InlineData("grants add $ read $x --deny", "no topic")]
    [InlineData("grants add $ read $x*", "no topic")]
    [InlineData("put $ v; topics configure $ partitioner=murmur2", "existing keys")]
    [InlineData("put $ v -k a; topics configure $ cleanup.policy=compact; topics add-partitions $ --total 4", "existing keys")]
    [InlineData("topics create $2 compression.type=zstd", "no effect")]
    [InlineData("topics configure $ local.retention.ms=1h", "without remote.storage.enable")]
    [InlineData("cluster level 2", "above 2")]
    public async Task Command_WithDoubtfulInput_ReportsHowItWasRead(string commands, string report) =>
        (await SucceedAsync("topics create $ -p 3; " + commands)).Error.ShouldContain(report);

    [Theory]
    [InlineData("register $2")]
    [InlineData("topics configure $ retention.ms=7d")]
    [InlineData("topics configure $ cleanup.policy=compact")]
    [InlineData("cluster defaults segment_entries=123456")]
    [InlineData("groups delete $ g")]
    [InlineData("users limit $ --send 1000")]
    [InlineData("users login-by $ token")]
    [InlineData("grants add $ consume $ --group g")]
    [InlineData("topics add-partitions $ --total 3")]
    public async Task Command_Repeated_SucceedsAndReportsNoChange(string command)
    {
        await SucceedAsync("topics create $; users create $ --no-password --login-by certificate; groups seek $ g start");

        (await SucceedAsync(command)).Error.ShouldNotContain("nothing changed");
        (await SucceedAsync(command)).Error.ShouldContain("nothing changed");
    }

    [Theory]
    [InlineData("topics create $; put $ -k a --null")]
    [InlineData("topics create $ -p 3 partitioner=crc32; put $ -k a --null")]
    [InlineData("topics create $ -p 3 partitioner=crc32c; put $ -k a --null")]
    [InlineData("topics create $; put $ -- --text")]
    [InlineData("topics create $; put $ -5; consume $ --group g")]
    [InlineData("topics create $ -p 3; topics configure $ partitioner=murmur2")]
    [InlineData("topics create $; put $ v; topics configure $ partitioner=murmur2")]
    [InlineData("topics create $ -p 3; put $ v; topics configure $ partitioner=crc32 segment_entries=1000")]
    [InlineData("topics create $ -p 3; put $ -k a --null")]
    [InlineData("topics create $ cleanup.policy=compact; topics add-partitions $ --total 2")]
    [InlineData("topics create $ min.insync.replicas=2; topics configure $ min.insync.replicas=default")]
    public async Task Command_WithClearInput_PrintsNoWarning(string commands) => (await SucceedAsync(commands)).Error.ShouldBeEmpty();

    [Theory]
    [InlineData("import - -t $ --format csv", "a b\n1 2\n", "one column")]
    [InlineData("import - -t $ --format csv", "1,Ann\n2,Bo\n", "read as the header")]
    [InlineData("import - -t $ --format csv --key-field a", "a,b\n1 ,2\n", "white space")]
    [InlineData("import - -t $ --format csv", "a, b\n1, 2\n", "begins with a space")]
    public async Task Input_ThatIsDoubtful_IsReported(string command, string input, string warning) =>
        (await SucceedAsync("topics create $ -p 3; " + command, input)).Error.ShouldContain(warning);

    [Theory]
    [InlineData("produce $ -K :", "a:1\nb=2\n", "line 2 was rejected: it has no key delimiter")]
    [InlineData("import - -t $ --format json", """{"value":"v","Key":"k"}""", "'Key'")]
    [InlineData("import - -t $ --format json", """{"value":"v","count":3}""", "'count'")]
    [InlineData("import - -t $ --format json", """{"value":"v","headers":[{"name":"a","val":"b"}]}""", "'val'")]
    [InlineData("import - -t $ --format json", """{"value":"v","value_base64":"AA=="}""", "two values")]
    [InlineData("import - -t $ --format json", """{"value":"v","timestamp":1767225600}""", "not seconds")]
    [InlineData("", "\uFEFFput $ -k a --null\n", "no options")]
    [InlineData("", "grants add $ produce 'orders*'\n", "single quotes")]
    [InlineData("produce $", "a\0b\0\n\0", "--raw")]
    public async Task Input_ThatWouldBeMisread_IsRejected(string command, string input, string error)
    {
        await SucceedAsync("topics create $");

        var result = await RunAsync(command, input);

        result.Code.ShouldNotBe(0);
        result.Error.ShouldContain(error);
    }

    [Fact]
    public async Task TlsVariable_WithAnUnknownValue_DoesNotConnectWithoutTls()
    {
        using var harness = new CliHarness { Environment = static name => name == "WALRUS_TLS" ? "yes" : null };

        var result = await harness.RunAsync("topics", "--addr", server.Broker.Address);

        result.Code.ShouldBe(2);
        result.Error.ShouldContain("WALRUS_TLS");
    }

    [Theory]
    [InlineData("secret \n", "ends with white space")]
    [InlineData("\tsecret\r\n", "begins with white space")]
    [InlineData("\"secret\"\r\n", "quotes")]
    [InlineData("secret\u200B", "invisible")]
    public async Task PasswordFile_WithStrayCharacters_KeepsThemAndWarns(string text, string warning)
    {
        using var directory = new TempDirectory();
        var file = directory.File("password");
        await File.WriteAllTextAsync(file, text);

        (await SucceedAsync($"users create $ --new-password-file {file}")).Error.ShouldMention(file, warning);
        var login = await SucceedAsync($"topics --user $ --password-file {file}");
        login.Error.ShouldContain(warning);
        login.Error.ShouldNotContain("secret");

        await File.WriteAllTextAsync(file, "secret");
        (await RunAsync($"topics --user $ --password-file {file}")).Code.ShouldBe(1);
    }

    [Fact]
    public async Task Grants_ForAKafkaPrincipal_ApplyToTheUser()
    {
        await using var client = new WalrusClient(new WalrusClientOptions { Address = server.Broker.Address });
        var deny = new GrantDocument(_name, "write", "topic", _name, IsDenied: true);
        await client.ChangeAccessAsync(new AccessPatch { Grants = [deny with { User = "User:" + _name }] });
        (await SucceedAsync("grants list --of User:$")).Error.ShouldContain("add it again");

        await SucceedAsync("grants add User:$ produce $ --deny; grants remove User:$ produce $ --deny");
        (await client.AccessAsync()).Grants.Where(grant => grant.Name == _name).ShouldBe([deny]);

        await SucceedAsync("grants remove User:$ produce $ --deny");
        (await client.AccessAsync()).Grants.ShouldNotContain(deny);
    }

    [Theory]
    [InlineData("retention_bytes=1GiB", "default", "topic")]
    [InlineData("retention_age=1d", "topic", "default")]
    [InlineData("retention_age=none retention_bytes=1GiB", "topic", "topic")]
    public async Task Describe_WithRetentionLimits_ShowsTheSourceOfEach(string settings, string ageSource, string bytesSource)
    {
        var result = await SucceedAsync($"topics create $ {settings}; topics describe $");

        result.Out.ShouldMatch($"retention_age .* {ageSource}");
        result.Out.ShouldMatch($"retention_bytes .* {bytesSource}");
    }

    [Fact]
    public async Task Consume_WithARecordKey_PrintsOnlyThatKey() =>
        (await SucceedAsync("topics create $; put $ 1 -k a; put $ 2 -k ab; put $ a; consume $ --record-key a")).Out.ShouldBe("1\n");

    [Fact]
    public async Task Bench_WithTheNameOfAnExistingTopic_DoesNotDeleteIt()
    {
        await SucceedAsync("register $-1; put $-1 kept");

        // The exit code depends on whether a request completes within the measurement.
        var bench = await RunAsync("bench produce --name $ -c 1 --duration 10ms --warm-up 1ms");

        bench.Error.ShouldContain("exists");
        (await SucceedAsync("consume $-1 -n 1")).Out.ShouldBe("kept\n");
    }

    [Fact]
    public async Task Consume_InAGroupAsJson_PrintsTheDeliveryAndTheWholeRecord()
    {
        var result = await SucceedAsync("register $; put $ a -k k; consume $ --group g --output json");

        var record = JsonNode.Parse(result.Out)!;
        ((long)record["offset"]!, (int)record["count"]!, (string?)record["key"], (string?)record["value"]).ShouldBe((0, 1, "k", "a"));
        ((string?)record["receipt"]).ShouldNotBeNullOrEmpty();
    }

    /// <summary>Runs commands that are separated by semicolons, and returns the last result.</summary>
    private async Task<CliResult> SucceedAsync(string commands, string input = "")
    {
        CliResult? result = null;
        foreach (var command in commands.Split(';'))
        {
            result = await RunAsync(command, input);
            result.Code.ShouldBe(0, result.Error);
        }

        return result!;
    }

    private async Task<CliResult> RunAsync(string command, string input = "")
    {
        using var harness = new CliHarness { Text = input.Replace("$", _name, StringComparison.Ordinal) };
        var words = command.Replace("$", _name, StringComparison.Ordinal).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return await harness.RunAsync(["--addr", server.Broker.Address, .. words]);
    }
}
