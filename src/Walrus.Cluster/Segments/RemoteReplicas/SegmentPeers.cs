using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// The client and server for peer requests about segment replicas: reading, sealing and repair. One per node. Thread-safe.
/// </summary>
/// <remarks>Call <see cref="RegisterWith"/> and <see cref="Join"/> before the network starts. Dispose after it has stopped.</remarks>
public sealed class SegmentPeers : ISegmentPeers, IDisposable
{
    /// <summary>Inbound replica repair rate per node: half of a gigabit link.</summary>
    public const long RepairBytesPerSecond = 64L * 1024 * 1024;

    /// <summary>Timeout of a request for another node's replica repair progress.</summary>
    public static readonly TimeSpan RepairReportPatience = TimeSpan.FromSeconds(2);

    /// <summary>Timeout of a failover's request to fence a replica or to copy missing records to it.</summary>
    private static readonly TimeSpan SealPatience = TimeSpan.FromSeconds(5);

    /// <summary>Timeout of a request that tells a node to copy a segment replica, including queueing time.</summary>
    private static readonly TimeSpan CopyPatience = TimeSpan.FromSeconds(30);

    private readonly NodeId _own;
    private readonly IClusterView _view;
    private readonly StatusBatcher _statuses;
    private readonly LocalReplicaReader _copies;
    private readonly ReadService _reads;
    private readonly CopyWork _copyWork;
    private readonly SealService _seals;
    private readonly CancellationTokenSource _leaving = new();
    private readonly CancellationToken _left;
    private readonly PeerRpcClient _calls = new();

    /// <summary>Creates the service for the local replicas.</summary>
    public SegmentPeers(IClusterView view, ISegmentReplicas replicas, TimeProvider time, ILoggerFactory loggers)
        : this(view, replicas, RepairBytesPerSecond, time, loggers)
    {
    }

    internal SegmentPeers(
        IClusterView view, ISegmentReplicas replicas, long repairBytesPerSecond, TimeProvider time, ILoggerFactory loggers)
    {
        _own = view.Own.Node;
        _view = view;
        _statuses = new StatusBatcher(SendStatusRequestAsync);
        _left = _leaving.Token;
        Log = ReadLog.Of(view.Meters, loggers);
        _copies = new LocalReplicaReader(replicas, Progress, Log, time);
        _reads = new ReadService(_copies, new WatchService(replicas, time));
        Fill = new SegmentFill(view, replicas, this, new RepairThrottle(repairBytesPerSecond, time), Log, time) { Progress = Progress };
        _copyWork = new CopyWork(replicas, Fill, time);
        _seals = new SealService(view, replicas, _copyWork, loggers);
    }

    internal ReadLog Log { get; }

    /// <summary>
    /// Fetches a sealed segment's missing records from other nodes. All repairs use this instance, so that they share one rate limit.
    /// </summary>
    internal SegmentFill Fill { get; }

    /// <summary>This node's repair progress.</summary>
    internal RepairProgress Progress { get; } = new();

    /// <summary>Includes unsealed segments in this node's reports. See <see cref="LocalReplicaReader.FindBehind"/>.</summary>
    internal void ReportBehind(Func<IReadOnlyList<SegmentId>?> findBehind) => _copies.FindBehind = findBehind;

    /// <summary>Includes the lagging followers of this node's segments in its reports.</summary>
    internal void ReportLagging(Func<IEnumerable<LaggingReplica>> findLagging) => _copies.FindLagging = findLagging;

    /// <summary>Registers the peer request handlers.</summary>
    public void RegisterWith(PeerServices services)
    {
        Register(services, ClusterChannels.Reading, _reads,
            SegmentMessages.Read,
            SegmentMessages.Wait,
            SegmentMessages.Report,
            SegmentMessages.Ages,
            SegmentMessages.Time,
            SegmentMessages.Watch);
        Register(services, ClusterChannels.Sealing, _seals,
            SegmentMessages.Seal,
            SegmentMessages.Complete,
            SegmentMessages.Copy,
            SegmentMessages.Content,
            SegmentMessages.Status);
    }

    /// <summary>Attaches the network for outbound requests.</summary>
    public void Join(PeerNetwork network) => _calls.Join(network);

    /// <summary>Cancels current and future long polls. Call before stopping the network, which would otherwise wait for them.</summary>
    public void StopWaiting() => _leaving.Cancel();

    /// <summary>Gets a node's missing replicas and repair progress, or null on timeout.</summary>
    public ValueTask<ReplicaRepairReport?> ReportAsync(NodeId node, CancellationToken cancellationToken) => node == _own
        ? new(_copies.ReportWithLagging())
        : AskAsync(
            node,
            ClusterChannels.Reading,
            SegmentMessages.Report,
            new[] { ReplicaRepairReport.WithLagging },
            RepairReportPatience,
            ReplicaRepairReport.TryDecode,
            cancellationToken);

    /// <inheritdoc/>
    async ValueTask<SegmentChunk?> ISegmentPeers.ReadAsync(NodeId node, ReadRequest request, CancellationToken cancellationToken)
    {
        if (node == _own)
        {
            return _copies.Read(request);
        }

        NodeResponse response = await _calls.AskAsync(
            node,
            ClusterChannels.Reading,
            new MessageKind(SegmentMessages.Read),
            request.Encode(),
            ClusterTimeouts.SegmentReadPatience,
            cancellationToken);
        if (response.Status == NodeResponseStatus.Answered && ReplicaReadHeader.TryDecode(response.Payload.Span) is { } header)
        {
            Log.Remote(header.Status);
            return new SegmentChunk(header, response.Payload[ReplicaReadHeader.Bytes..], response.Owner);
        }

        Log.Remote(null);
        response.Dispose();
        return null;
    }

    /// <inheritdoc/>
    ValueTask<ReplicaReadHeader?> ISegmentPeers.WaitAsync(NodeId node, WaitRequest request, CancellationToken cancellationToken) =>
        LongPollAsync(node, SegmentMessages.Wait, request.Encode(), request.MaxWait, ReplicaReadHeader.TryDecode, cancellationToken);

    /// <inheritdoc/>
    ValueTask<WatchResponse?> ISegmentPeers.WatchAsync(NodeId node, WatchRequest request, CancellationToken cancellationToken) =>
        LongPollAsync(
            node, SegmentMessages.Watch, request.Encode(), ClusterTimeouts.SegmentWaitMax, WatchResponse.TryDecode, cancellationToken);

    /// <inheritdoc/>
    async ValueTask<ReplicaEnds?> ISegmentPeers.FindEndsAsync(NodeId node, SegmentId segment, CancellationToken cancellationToken)
    {
        if (node == _own)
        {
            return _seals.EndsOf(segment);
        }

        return (await _statuses.QueryAsync(node, new ConfirmLeaderRequest(segment, default)).WaitAsync(cancellationToken))?.Ends;
    }

    /// <inheritdoc/>
    ValueTask<ReplicaAges?> ISegmentPeers.AgesAsync(NodeId node, AgesRequest request, CancellationToken cancellationToken) => node == _own
        ? new(_copies.AgesOf(request))
        : AskAsync(
            node,
            ClusterChannels.Reading,
            SegmentMessages.Ages,
            request.Encode(),
            ClusterTimeouts.SegmentReadPatience,
            ReplicaAges.TryDecode,
            cancellationToken);

    /// <inheritdoc/>
    ValueTask<TimeResponse?> ISegmentPeers.FindTimeAsync(NodeId node, TimeRequest request, CancellationToken cancellationToken) =>
        node == _own
            ? _copies.FindTimeAsync(request, cancellationToken)
            : AskAsync(
                node,
                ClusterChannels.Reading,
                SegmentMessages.Time,
                request.Encode(),
                ClusterTimeouts.SegmentReadPatience,
                TimeResponse.TryDecode,
                cancellationToken);

    /// <inheritdoc/>
    async ValueTask<bool?> ISegmentPeers.ConfirmLeaderAsync(
        NodeId node, ConfirmLeaderRequest request, CancellationToken cancellationToken) =>
        node == _own ? _seals.AcceptsLeader(request)
        : (await _statuses.QueryAsync(node, request).WaitAsync(cancellationToken))?.AcceptsLeader;

    /// <inheritdoc/>
    ValueTask<ReplicaStats?> ISegmentPeers.DescribeAsync(NodeId node, ContentRequest request, CancellationToken cancellationToken) =>
        node == _own
            ? new(_seals.Describe(request))
            : AskAsync(
                node,
                ClusterChannels.Sealing,
                SegmentMessages.Content,
                request.Encode(),
                ClusterTimeouts.SegmentReadPatience,
                ContentRequest.TryDecodeAnswer,
                cancellationToken);

    /// <inheritdoc/>
    ValueTask<SealResponse?> ISegmentPeers.SealAsync(NodeId node, SealRequest request, CancellationToken cancellationToken) => node == _own
        ? OwnAsync(_seals.SealAsync(request, cancellationToken))
        : AskAsync(
            node,
            ClusterChannels.Sealing,
            SegmentMessages.Seal,
            request.Encode(),
            SealPatience,
            SealResponseCodec.TryDecode,
            cancellationToken);

    /// <inheritdoc/>
    ValueTask<SealResponse?> ISegmentPeers.CompleteAsync(
        NodeId node, CompleteHeader header, ReadOnlyMemory<byte> batches, CancellationToken cancellationToken) => node == _own
        ? OwnAsync(_seals.CompleteAsync(header, batches, cancellationToken))
        : AskAsync(
            node,
            ClusterChannels.Sealing,
            SegmentMessages.Complete,
            new PeerPayload(header.Encode(), batches),
            SealPatience,
            SealResponseCodec.TryDecode,
            cancellationToken);

    /// <inheritdoc/>
    async ValueTask<CopyResponse?> ISegmentPeers.CopyAsync(NodeId node, CopyRequest request, CancellationToken cancellationToken) =>
        node == _own
            ? await _seals.CopyAsync(request, cancellationToken)
            : await AskAsync(
                node,
                ClusterChannels.Sealing,
                SegmentMessages.Copy,
                request.Encode(),
                CopyPatience,
                CopyResponse.TryDecode,
                cancellationToken);

    /// <inheritdoc/>
    public void Dispose()
    {
        _leaving.Dispose();
        _copyWork.Dispose();
        _reads.Stop();
        Log.Dispose();
    }

    private static void Register(PeerServices services, PeerChannel channel, IPeerRequestHandler handler, params ushort[] kinds) =>
        Array.ForEach(kinds, kind => services.OnRequest(channel, new MessageKind(kind), handler));

    private static async ValueTask<SealResponse?> OwnAsync(ValueTask<SealResponse> own)
    {
        try
        {
            return await own;
        }
        catch (StorageException)
        {
            return null; // The storage error was logged where it occurred.
        }
    }

    private ValueTask<ReplicaStatus[]?> SendStatusRequestAsync(NodeId node, ConfirmLeaderRequest[] entries) => AskAsync(
        node,
        ClusterChannels.Sealing,
        SegmentMessages.Status,
        StatusRequest.Encode(entries),
        ClusterTimeouts.SegmentReadPatience,
        StatusRequest.TryDecodeResponse,
        CancellationToken.None);

    private async ValueTask<T?> LongPollAsync<T>(
        NodeId node, ushort kind, byte[] request, TimeSpan wait, Func<ReadOnlySpan<byte>, T?> read, CancellationToken cancellationToken)
    {
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _left);
        try
        {
            return await AskAsync(
                node, ClusterChannels.Reading, kind, request, wait + ClusterTimeouts.SegmentReadPatience, read, either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return default; // This node is stopping.
        }
    }

    private async ValueTask<T?> AskAsync<T>(
        NodeId node,
        PeerChannel channel,
        ushort kind,
        PeerPayload question,
        TimeSpan timeout,
        Func<ReadOnlySpan<byte>, T?> read,
        CancellationToken cancellationToken)
    {
        using NodeResponse response = await _calls.AskAsync(node, channel, new MessageKind(kind), question, timeout, cancellationToken);
        return response.Status == NodeResponseStatus.Answered ? read(response.Payload.Span) : default;
    }
}
