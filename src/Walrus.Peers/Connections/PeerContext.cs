using Microsoft.Extensions.Logging;

namespace Walrus.Peers;

/// <summary>The dependencies shared by all inbound and outbound peer connections.</summary>
internal sealed record PeerContext(PeerOptions Options, PeerServices Services, TimeProvider Time, ILogger Log) : IDisposable
{
    /// <summary>
    /// When a cluster secret becomes required, outbound connections opened without it get this long to finish their in-flight requests.
    /// </summary>
    private static readonly TimeSpan DrainMax = TimeSpan.FromSeconds(1);

    private PeerAuthentication? _authentication;

    public PeerMeter Meter { get; } = PeerMeter.Of(Options.Identity.Node);

    public PayloadPool Payloads { get; } = new();

    public PeerRoster Roster { get; } = new(Options.Identity, VersionRange.Ours, Options.TakesGuests);

    public LiveConnections Live { get; } = new(Time);

    /// <summary>The cluster secret, and whether peers must authenticate with it. Null while this node has no cluster secret.</summary>
    public PeerAuthentication? Authentication => Volatile.Read(ref _authentication);

    public void Authenticate(PeerAuthentication authentication)
    {
        _ = Interlocked.Exchange(ref _authentication, authentication);
        Live.All.FindAll(LacksRequiredProof).ForEach(connection => _ = RetireAsync(connection));
    }

    /// <summary>
    /// Starts tracking an established connection. Closes the connection if it is unauthenticated and authentication became required during
    /// its handshake.
    /// </summary>
    public void Register(FrameConnection connection)
    {
        Live.Add(connection);
        if (LacksRequiredProof(connection))
        {
            connection.Close(LinkEndReason.Unauthenticated);
        }
    }

    public bool LacksRequiredProof(FrameConnection connection) =>
        Authentication is { IsRequired: true } required && !required.Accepted.Contains(connection.Secret) && !connection.Peer.Node.IsNone;

    public void Dispose()
    {
        Live.Dispose();
        Meter.Dispose();
    }

    /// <summary>
    /// Gracefully closes a connection that was not authenticated with a valid secret. Closing it with requests in flight would leave
    /// their outcome unknown. Only the client side knows when none are in flight, so the server side waits for the client to close first.
    /// </summary>
    private async Task RetireAsync(FrameConnection connection)
    {
        Task closing = connection.IsOutbound ? connection.DrainAsync() : connection.Ended;
        await closing.WaitAsync(connection.IsOutbound ? DrainMax : 2 * DrainMax, Time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        connection.Close(LinkEndReason.Unauthenticated);
    }
}
