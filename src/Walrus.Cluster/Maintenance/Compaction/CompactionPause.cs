using System.Buffers.Binary;
using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Lets a backup delay compaction passes, which would remove records that it has yet to copy. The pause is only in memory and may miss a
/// node, so the backup must still check whether a pass has run.
/// </summary>
internal sealed class CompactionPause(IClusterView view, INodeRpcClient calls, TimeProvider time) : IPeerRequestHandler
{
    public const int DurationMsMax = 60_000;

    private static readonly MessageKind Kind = new(3);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private long _untilTicks = long.MinValue;

    public bool IsActive => NowTicks < Volatile.Read(ref _untilTicks);

    private long NowTicks => time.GetElapsedTime(0).Ticks;

    public void RegisterWith(PeerServices services) => services.OnRequest(ClusterChannels.Notices, Kind, this);

    /// <summary>Replaces the pause on every reachable node.</summary>
    public Task BroadcastAsync(int durationMs)
    {
        Set(durationMs);
        byte[] request = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(request, durationMs);
        return Task.WhenAll(view.State.Nodes.Keys.Where(node => node != view.Own.Node && view.IsLive(node)).Select(async node =>
            (await calls.AskAsync(node, ClusterChannels.Notices, Kind, request, Timeout, CancellationToken.None)).Dispose()));
    }

    /// <inheritdoc/>
    public ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        if (BinaryPrimitives.TryReadInt32LittleEndian(request.Payload.Span, out int durationMs))
        {
            Set(durationMs);
        }

        return new(PeerReply.Answer(PeerPayload.Empty));
    }

    private void Set(int durationMs) =>
        Volatile.Write(ref _untilTicks, NowTicks + (Math.Min(durationMs, DurationMsMax) * TimeSpan.TicksPerMillisecond));
}
