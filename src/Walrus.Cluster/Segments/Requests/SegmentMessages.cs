using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>The message kinds of replica requests (docs/internals/formats/segment-requests.md).</summary>
internal static class SegmentMessages
{
    /// <summary>On <see cref="ClusterChannels.Reading"/>: <see cref="ReadRequest"/>.</summary>
    public const ushort Read = 1;

    /// <summary>On <see cref="ClusterChannels.Reading"/>: <see cref="WaitRequest"/>.</summary>
    public const ushort Wait = 2;

    /// <summary>On <see cref="ClusterChannels.Reading"/>: a request for a <see cref="ReplicaRepairReport"/>.</summary>
    public const ushort Report = 4;

    /// <summary>On <see cref="ClusterChannels.Reading"/>: <see cref="AgesRequest"/>.</summary>
    public const ushort Ages = 5;

    /// <summary>On <see cref="ClusterChannels.Reading"/>: <see cref="TimeRequest"/>.</summary>
    public const ushort Time = 6;

    /// <summary>On <see cref="ClusterChannels.Reading"/>: <see cref="WatchRequest"/>.</summary>
    public const ushort Watch = 7;

    /// <summary>On <see cref="ClusterChannels.Sealing"/>: <see cref="SealRequest"/>.</summary>
    public const ushort Seal = 1;

    /// <summary>On <see cref="ClusterChannels.Sealing"/>: <see cref="CompleteHeader"/>.</summary>
    public const ushort Complete = 2;

    /// <summary>On <see cref="ClusterChannels.Sealing"/>: <see cref="CopyRequest"/>.</summary>
    public const ushort Copy = 3;

    /// <summary>On <see cref="ClusterChannels.Sealing"/>: <see cref="ContentRequest"/>.</summary>
    public const ushort Content = 5;

    /// <summary>On <see cref="ClusterChannels.Sealing"/>: <see cref="StatusRequest"/>.</summary>
    public const ushort Status = 6;

    /// <summary>The request could not be decoded.</summary>
    public static PeerErrorCode Malformed => new(PeerErrorCode.ServicesFrom);

    /// <summary>The request failed with a storage error.</summary>
    public static PeerErrorCode StoreFailed => new(PeerErrorCode.ServicesFrom + 1);

    /// <summary>The node is closing its replicas.</summary>
    public static PeerErrorCode Stopping => new(PeerErrorCode.ServicesFrom + 2);
}
