using Walrus.EndToEnd.Tests.Kubernetes;

namespace Walrus.EndToEnd.Tests.Containers;

/// <summary>Runs the Debian package's systemd generator in a root of its own.</summary>
public sealed class CredentialGeneratorTests
{
    [Theory]
    [InlineData(249, "[Service] LoadCredential= LoadCredential=walrus_ca.crt:/etc/walrus/ca.crt LoadCredential=walrus_a_b:/etc/walrus/a/b")]
    [InlineData(251, "")]
    public async Task Generator_OnlyBeforeSystemd251_ListsEachFile(int version, string expected)
    {
        await using Engine engine = Engine.For(Engine.Host);
        Container machine = await engine.CreateAsync(Engine.Host);
        machine.Mounts["/etc/walrus"] = engine.CreateDirectory("777");

        string lines = await engine.ExecAsync(Engine.Host, $"""
            cd /etc/walrus && mkdir a && touch ca.crt a/b 'ca (100%).crt'
            echo 'echo "systemd {version} ({version}.11-0ubuntu3)"; echo +PAM' >/data/systemctl && chmod +x /data/systemctl
            sed -i '1i#!/usr/bin/sh' /data/systemctl
            PATH=/data:$PATH sh /opt/eng/debian/walrus-credentials /data
            find /data -path '*/walrus.service.d/*.conf' | xargs -r cat
            """);

        lines.Split('\n').ShouldBe(expected.Split(' '), ignoreOrder: true);
    }
}
