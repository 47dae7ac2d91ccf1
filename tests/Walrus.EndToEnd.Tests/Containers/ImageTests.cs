using Walrus.EndToEnd.Tests.Kubernetes;
using Walrus.Testing;
using Walrus.Testing.Network;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Containers;

public sealed class ImageTests
{
    private const string Node = "node1";

    [Fact]
    public async Task Image_WithVariablesTlsNoHttpAndAnArbitraryUser_IsHealthyAndServesItsCli()
    {
        await using Engine engine = Engine.For(Node);
        Container container = await engine.CreateAsync(Node, user: 4321, "WALRUS_DATA_DIR=/mounted", "WALRUS_CERTS_DIR=/my certs");
        (container.Mounts["/mounted"], container.Mounts["/data"]) = (container.Mounts["/data"], engine.CreateDirectory("777"));
        string certs = container.Mounts["/my certs"] = engine.CreateDirectory("755");
        using TestAuthority authority = new("company");
        TestCertificate issued = authority.Issue("walrus-node-1", Node);
        foreach (var (from, to) in new[] { (authority.File, "ca.crt"), (issued.Certificate, "node.crt"), (issued.Key, "node.key") })
        {
            await File.WriteAllTextAsync(Path.Combine(certs, to), await File.ReadAllTextAsync(from));
        }

        (await engine.CheckHealthAsync(Node)).ExitCode.ShouldBe(1);
        ChildProcess node = engine.Start(Node, "--no-http", "--port", "0", "--client-advertise-host", Node);
        await engine.WaitUntilHealthyAsync(Node);

        await engine.ExecAsync(Node, "walrus-cli put logs herring");
        await engine.StopAsync(Node);
        (await engine.CheckHealthAsync(Node)).ShouldBe(new Finished(1, "stopping", ""));
        (await engine.ExecAsync(Node, "ls /data; stat -c %a /mounted/journal")).ShouldBe("700");
        node.Errors.Text.ShouldNotContain("[1017]");
    }

    [Fact]
    public async Task Image_OnADirectoryOfRoot_NamesTheUserTheOwnerAndTheFix()
    {
        await using Engine engine = Engine.For(Node);
        (await engine.CreateAsync(Node)).Mounts["/data"] = engine.CreateDirectory("755");

        Finished run = await engine.Start(Node).FinishAsync();

        run.ExitCode.ShouldBe(1);
        run.Errors.ShouldMention("runs as user 1654", "/data belongs to user 0", "755", "chown -R 1654", "uid=1654");
    }

    [Fact]
    public async Task Image_WhoseVariableAnOlderImageIgnored_DoesNotStartEmptyBesideTheStore()
    {
        await using Engine engine = Engine.For(Node);
        (await engine.CreateAsync(Node, user: null, "WALRUS_DATA_DIR=/mounted")).Mounts["/mounted"] = engine.CreateDirectory("777");
        await engine.ExecAsync(Node, "mkdir /data/journal");

        Finished run = await engine.Start(Node).FinishAsync();

        run.ExitCode.ShouldBe(2);
        run.Errors.ShouldMention("/data has one", "--data-dir /mounted");
    }

    [Fact]
    public async Task HealthCheck_OfANodeThatNoLongerWritesItsStatus_Fails()
    {
        await using Engine engine = Engine.For(Node);
        await engine.CreateAsync(Node);

        await engine.ExecAsync(Node, @"printf 'time=%s\nstatus=ok\n' $((EPOCHSECONDS - 6)) >$WALRUS_STATUS_FILE");

        Finished check = await engine.CheckHealthAsync(Node);
        check.ExitCode.ShouldBe(1);
        check.Output.ShouldMention("no longer");
    }

    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "containers")]
    public async Task Node_WhoseDnsServerIsDown_LogsTheFailedLookup()
    {
        await using Engine engine = Engine.For(Node);

        // Without resolv.conf, the resolver queries the namespace's own loopback.
        Container container = await engine.CreateAsync(Node);
        container.Mounts["/etc"] = engine.CreateDirectory("755");

        string line = await engine.Start(Node, "--join", "node2:6000").Errors
            .FindAsync(static line => line.Contains("node2:6000 failed", StringComparison.Ordinal));

        line.ShouldMention("DNS lookup failed");
        line.Split("node2").Length.ShouldBe(2, "the line has the address once");
    }

    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "containers")]
    public async Task FirstNode_AfterLosingItsVolume_IsReportedOnBothSides_AndRejoinsAsAdvised()
    {
        await using Engine engine = Engine.For(Node, "node2", "node3");
        await RunAsync(1);
        await RunAsync(2, "--join", "node1:6000");
        await RunAsync(3, "--join", "node1:6000");
        await WaitForStatusAsync("node2", exitCode: 0, "");
        await engine.ExecAsync(Node, "walrus-cli topics create orders && walrus-cli put orders herring");

        await engine.StopAsync(Node);
        await StartAsync(1);

        (await WaitForStatusAsync(Node, exitCode: 4, "second cluster")).ShouldMention("empty directory", "--join");
        await Wait.UntilAsync(async () => (await engine.CheckHealthAsync(Node)).ExitCode == 1);
        (await WaitForStatusAsync("node2", exitCode: 4, "--join node2:6000")).ShouldNotContain("restart it");
        await engine.StopAsync(Node);
        await RunAsync(1, "--join", "node2:6000");
        await WaitForStatusAsync("node2", exitCode: 0, "");
        (await engine.ExecAsync(Node, "walrus-cli consume orders")).ShouldBe("herring");

        async Task StartAsync(int id, params string[] flags)
        {
            await engine.CreateAsync($"node{id}");
            engine.Start($"node{id}", ["--node-id", $"{id}", "--raft-advertise-host", $"node{id}", .. flags]);
        }

        async Task RunAsync(int id, params string[] flags)
        {
            await StartAsync(id, flags);
            await engine.WaitUntilHealthyAsync($"node{id}");
        }

        async Task<string> WaitForStatusAsync(string name, int exitCode, string text)
        {
            Finished? status = null;
            await Wait.UntilAsync(
                async () => (status = await engine.TryExecAsync(name, "walrus-cli cluster status")).ExitCode == exitCode
                    && $"{status}".Contains(text, StringComparison.Ordinal),
                $"the status of {name} has '{text}'",
                () => $"{status}");
            return $"{status}";
        }
    }
}
