using Microsoft.Extensions.Logging;

namespace Walrus.Peers;

/// <summary>What the connections of a network share, in both directions.</summary>
internal sealed record PeerContext(PeerOptions Options, PeerServices Services, TimeProvider Time, ILogger Log) : IDisposable
{
    public PeerMeter Meter { get; } = PeerMeter.Of(Options.Identity.Node);

    public PayloadPool Payloads { get; } = new();

    public PeerRoster Roster { get; } = new(Options.Identity, VersionRange.Ours, Options.TakesGuests);

    public LiveConnections Live { get; } = new(Time);

    public void Dispose()
    {
        Live.Dispose();
        Meter.Dispose();
    }
}
