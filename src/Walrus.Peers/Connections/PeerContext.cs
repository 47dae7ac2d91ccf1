using Microsoft.Extensions.Logging;

namespace Walrus.Peers;

/// <summary>The dependencies shared by all inbound and outbound peer connections.</summary>
internal sealed record PeerContext(PeerOptions Options, PeerServices Services, TimeProvider Time, ILogger Log) : IDisposable
{
    private PeerAuthentication? _authentication;

    public PeerMeter Meter { get; } = PeerMeter.Of(Options.Identity.Node);

    public PayloadPool Payloads { get; } = new();

    public PeerRoster Roster { get; } = new(Options.Identity, VersionRange.Ours, Options.TakesGuests);

    public LiveConnections Live { get; } = new(Time);

    /// <summary>Null while this node has no cluster secret.</summary>
    public PeerAuthentication? Authentication => Volatile.Read(ref _authentication);

    public void Authenticate(PeerAuthentication authentication)
    {
        _ = Interlocked.Exchange(ref _authentication, authentication);
        Live.Close(LinkEndReason.Unauthenticated, LacksRequiredProof);
    }

    /// <summary>Adds a connection to <see cref="Live"/>. Closes it if the secret became required during its handshake.</summary>
    public void Register(FrameConnection connection)
    {
        Live.Add(connection);
        if (LacksRequiredProof(connection))
        {
            connection.Close(LinkEndReason.Unauthenticated);
        }
    }

    public void Dispose()
    {
        Live.Dispose();
        Meter.Dispose();
    }

    private bool LacksRequiredProof(FrameConnection connection) =>
        Authentication is { IsRequired: true } && !connection.IsAuthenticated && !connection.Peer.Node.IsNone;
}
