using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Broker.Telemetry;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Connections;

/// <summary>
/// The dependencies that all native connections share. <c>WaitForCapacity</c> applies the storage engine's back pressure.
/// </summary>
internal sealed record ConnectionServices(
    AuthorizingDispatcher Commands,
    WindowLimits Window,
    int FrameBytesMax,
    ConnectionProbe Probe,
    TimeProvider Time,
    Func<ValueTask> WaitForCapacity)
{
    private const int NamePlaces = 16_384;

    public FlowControl Flow => Commands.Flow;

    public MessageSizeLimits MessageSizes { get; init; } = new(static () => ClusterMetadata.Empty, FrameBytesMax);

    /// <summary>
    /// Interns the topic names of requests. One shared cache can be large enough for a client that writes to thousands of topics.
    /// </summary>
    public TopicNameCache Names { get; } = new(NamePlaces);
}
