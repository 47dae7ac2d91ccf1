using Microsoft.Extensions.Logging;
using Walrus.Broker.Frontends.Kafka.Access;
using Walrus.Broker.Security;
using Walrus.Broker.Telemetry;

namespace Walrus.Broker.Frontends.Kafka.Connections;

/// <summary>What all Kafka connections of a node share.</summary>
/// <param name="Requests">The requests.</param>
/// <param name="ControlledShutdown">Knows the connections, for when the node stops.</param>
/// <param name="Probe">Counts.</param>
/// <param name="Time">Measures.</param>
/// <param name="AppendRoom">Completes when the engine takes an append without blocking its caller.</param>
/// <param name="Log">Where connections say why they end.</param>
internal sealed record KafkaConnectionServices(KafkaAuthorizer Requests, ControlledShutdown ControlledShutdown, ConnectionProbe Probe, TimeProvider Time, Func<ValueTask> AppendRoom, ILogger Log)
{
    public FlowControl Flow => Requests.Flow;

    public KafkaThrottle Throttle { get; } = new(Requests, Requests.Flow.Quotas, Time);

    /// <summary>Bytes of short answers that are sent together.</summary>
    public int AnswersTogetherMax { get; init; } = 64 * 1024;
}
