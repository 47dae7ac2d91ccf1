using Microsoft.Extensions.Logging;

namespace Walrus.Peers;

/// <summary>What the connections of a network share, in both directions.</summary>
internal sealed class PeerContext(PeerOptions options, PeerServices services, TimeProvider time, ILogger log) : IDisposable
{
    public PeerOptions Options => options;

    public PeerServices Services => services;

    public TimeProvider Time => time;

    public ILogger Log => log;

    public PeerMeter Meter { get; } = PeerMeter.Of(options.Identity.Node);

    public PayloadPool Payloads { get; } = new();

    public PeerRoster Roster { get; } = new(options.Identity, VersionRange.Ours, options.TakesGuests);

    public LiveConnections Live { get; } = new(time);

    public void Dispose()
    {
        Live.Dispose();
        Meter.Dispose();
    }
}
