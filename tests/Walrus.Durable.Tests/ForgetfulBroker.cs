using System.Net;
using Walrus.Broker;
using Walrus.Broker.Hosting;
using Walrus.Client;
using Walrus.Cluster.Replication.Producers;
using Walrus.Peers;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Network;

namespace Walrus.Durable.Tests;

/// <summary>A broker behind a proxy, which forgets its producers on command, as it does after a long silence.</summary>
internal sealed class ForgetfulBroker : IAsyncDisposable
{
    private readonly LeapingTime _time = new();
    private NodeHost _host = null!;

    /// <summary>The way of the producer under test, and the address that Kafka's clients are told.</summary>
    public FaultyProxy Proxy { get; private set; } = null!;

    /// <summary>A client that does not go through the proxy.</summary>
    public WalrusClient Client { get; private set; } = null!;

    public static async Task<ForgetfulBroker> StartAsync(string directory)
    {
        ForgetfulBroker broker = new();
        int port = Testing.Processes.FreePorts.Next();
        broker.Proxy = new FaultyProxy(new IPEndPoint(IPAddress.Loopback, port));
        broker._host = await NodeHost.StartAsync(
            new WalrusBrokerOptions { Port = port }.ToNodeOptions(directory) with
            {
                ClientAdvertised = new PeerAddress("127.0.0.1", broker.Proxy.EndPoint.Port),
            }, broker._time, CancellationToken.None);
        broker.Client = new WalrusClient(new WalrusClientOptions { Address = broker._host.Client.ToString() });
        return broker;
    }

    /// <summary>
    /// Lets partition 0 of a topic forget every producer that has written to it: time passes, and a crowd of others comes, each with one
    /// entry.
    /// </summary>
    public async Task ForgetAsync(string topic)
    {
        using RawConnection crowd = await RawConnection.ConnectAsync(_host.Client);
        string witness = (await crowd.AskAsync("PRODUCER"))!["OK ".Length..];
        (await crowd.AskAsync($"PRODUCE {topic} 0 {witness} 0 1 x")).ShouldStartWith("OK ");
        _time.Leap(ProducerLimits.IdleMin + TimeSpan.FromMinutes(1));

        List<string?> grants = await crowd.AskAllAsync([.. Enumerable.Repeat("PRODUCER", ProducerTable.ProducersKeptSilentMax + 1)]);
        (await crowd.AskAllAsync([.. grants.Select(grant => $"PRODUCE {topic} 0 {grant!["OK ".Length..]} 0 1 x")]))
            .ShouldAllBe(answer => answer!.StartsWith("OK ", StringComparison.Ordinal));

        (await crowd.AskAsync($"PRODUCE {topic} 0 {witness} 1 1 x")).ShouldEndWith(ProducerTexts.UnknownProducer);
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await Proxy.DisposeAsync();
        await _host.DisposeAsync();
    }

    /// <summary>The system's clocks and timers, where elapsed time may leap ahead.</summary>
    private sealed class LeapingTime : TimeProvider
    {
        private long _ahead;

        public void Leap(TimeSpan by) => Interlocked.Add(ref _ahead, (long)(by.TotalSeconds * TimestampFrequency));

        public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref _ahead);
    }
}
