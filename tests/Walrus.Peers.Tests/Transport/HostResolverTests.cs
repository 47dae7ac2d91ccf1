using System.Net;
using System.Net.Sockets;

namespace Walrus.Peers.Tests.Transport;

public sealed class HostResolverTests
{
    [Fact]
    public async Task Resolve_AnyName_BlocksNoThreadOfThePool()
    {
        bool isInPool = true;
        HostResolver resolver = new(_ =>
        {
            isInPool = Thread.CurrentThread.IsThreadPoolThread;
            return [IPAddress.Loopback];
        });

        HostLookup lookup = await resolver.ResolveAsync("pod-1").Soon();

        lookup.Addresses.ShouldBe([IPAddress.Loopback]);
        isInPool.ShouldBeFalse();
    }

    [Fact]
    public async Task Resolve_WhileALookupHangs_SharesItAndResolvesOtherNames()
    {
        TaskCompletionSource<IPAddress[]> dns = new();
        HostResolver resolver = new(host => host == "dead" ? dns.Task.Result : [IPAddress.Loopback]);
        Task<HostLookup> hung = resolver.ResolveAsync("dead");

        ReferenceEquals(resolver.ResolveAsync("dead"), hung).ShouldBeTrue();
        (await resolver.ResolveAsync("alive").Soon()).Error.ShouldBe(SocketError.Success);

        dns.SetResult([]);
        (await hung.Soon()).Error.ShouldBe(SocketError.NoData);
    }

    [Fact]
    public async Task Resolve_BeyondTheLimitOfLookupsInFlight_FailsAtOnce()
    {
        TaskCompletionSource<IPAddress[]> dns = new();
        HostResolver resolver = new(_ => dns.Task.Result);
        Task<HostLookup>[] hung = [.. Enumerable.Range(0, HostResolver.NamesMax).Select(pod => resolver.ResolveAsync($"pod-{pod}"))];

        HostLookup excess = await resolver.ResolveAsync("excess").Soon();
        dns.SetResult([IPAddress.Loopback]);
        await Task.WhenAll(hung).Soon();

        excess.Error.ShouldBe(SocketError.TryAgain);
        (await resolver.ResolveAsync("excess").Soon()).Error.ShouldBe(SocketError.Success);
    }

    [Fact]
    public async Task LastAddresses_BeyondTheLimit_LoseTheOldestName()
    {
        HostResolver resolver = new(static _ => [IPAddress.Loopback]);

        for (int pod = 0; pod <= HostResolver.NamesMax; pod++)
        {
            await resolver.ResolveAsync($"pod-{pod}").Soon();
        }

        resolver.LastAddressesOf("pod-0").ShouldBeNull();
        resolver.LastAddressesOf("pod-1").ShouldBe([IPAddress.Loopback]);
    }

    [Fact]
    public async Task Resolve_NameThatIsTooLongForDns_IsNotFound() =>
        (await new HostResolver().ResolveAsync(new string('a', 300)).Soon()).Error.ShouldBe(SocketError.HostNotFound);
}
