using System.Net;
using Microsoft.AspNetCore.Http;
using Walrus.Broker.Frontends.Http;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Security;
using Walrus.Testing;

namespace Walrus.Node.Tests.Access;

public sealed class WrongPasswordTests
{
    private static readonly ScramCredential Credential = ScramCredential.Of(ScramMechanism.Sha256, "right", "salt"u8);

    [Theory]
    [InlineData("10.0.0.1", 1000)] // The same address and user, behind all wrong passwords.
    [InlineData("10.0.0.2", 500)] // Another address, in the middle of them.
    public async Task CorrectPassword_AmongAThousandWrongOnes_WaitsForAtMostTwo(string host, int position)
    {
        using ManualResetEventSlim queued = new();
        List<string> order = [];
        PasswordVerifier verifier = new((_, password) =>
        {
            queued.Wait();
            order.Add(password);
            return password == "right";
        });
        Task<bool>[] checks = [.. Enumerable.Range(0, 1001).Select(at =>
            verifier.VerifyAsync(at == position ? host : "10.0.0.1", Credential, at == position ? "right" : $"wrong{at}").AsTask())];
        queued.Set();

        (await Task.WhenAll(checks)).Index().Single(check => check.Item).Index.ShouldBe(position);
        order.IndexOf("right").ShouldBeLessThanOrEqualTo(2);
        (await verifier.VerifyAsync(host, Credential, "right")).ShouldBeTrue();
        order.Count.ShouldBe(checks.Length, "a verified password is not hashed again");
    }

    [Theory]
    [InlineData("Basic YXBwOndyb25n")]
    [InlineData("Basic ?")]
    [InlineData("Bearer wrong")]
    public async Task HttpLogin_ThatFails_IsAuditedAndDelayed(string header)
    {
        ManualTime time = new();
        using EventLog log = new();
        HttpLogin login = new(SecurityContext.Of(() => ClusterMetadata.Empty, recovers: false, tokens: null, log, time), time);
        DefaultHttpContext context = new() { Connection = { RemoteIpAddress = IPAddress.Loopback } };
        context.Request.Headers.Authorization = header;

        Task<ClientSession> session = login.SessionOfAsync(context).AsTask();

        await Wait.UntilAsync(() => log.Events.Contains(1701));
        session.IsCompleted.ShouldBeFalse();
        await Wait.UntilAsync(() =>
        {
            time.Advance(Authenticator.LoginPause);
            return session.IsCompleted;
        });
        (await session).User.ShouldBeNull();
    }
}
