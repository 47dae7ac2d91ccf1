using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Broker.Telemetry;
using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Connections;

/// <summary>What all connections of a node share.</summary>
/// <param name="Commands">The commands.</param>
/// <param name="Window">How much each may have in flight.</param>
/// <param name="FrameBytesMax">The longest frame body, unless a topic allows more.</param>
/// <param name="Probe">Counts.</param>
/// <param name="Time">Measures.</param>
/// <param name="AppendRoom">Completes when the engine takes an append without blocking its caller.</param>
internal sealed record ConnectionServices(
    AuthorizingDispatcher Commands, WindowLimits Window, int FrameBytesMax, ConnectionProbe Probe, TimeProvider Time, Func<ValueTask> AppendRoom)
{
    private const int NamePlaces = 16_384;

    public FlowControl Flow => Commands.Flow;

    public MessageSizeLimits MessageSizes { get; init; } = new(static () => ClusterMetadata.Empty, FrameBytesMax);

    /// <summary>The topic names in requests. One cache for all holds those of a client that writes to thousands of topics.</summary>
    public TopicNameCache Names { get; } = new(NamePlaces);
}
