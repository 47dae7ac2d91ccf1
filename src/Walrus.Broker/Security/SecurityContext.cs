using Microsoft.Extensions.Logging;
using Walrus.Broker.Memory;
using Walrus.Cluster;

namespace Walrus.Broker.Security;

/// <summary>What all doors of a node share to find out who a client is and what it may do.</summary>
/// <param name="Gate">Decides.</param>
/// <param name="Desk">Lets clients log in.</param>
/// <param name="Flow">Quotas and the memory budget.</param>
/// <param name="Audit">Writes down what matters later.</param>
internal sealed record SecurityContext(Authorizer Gate, Authenticator Desk, FlowControl Flow, AuditLog Audit)
{
    /// <summary>
    /// The door of a node whose newest metadata <paramref name="state"/> gives. <paramref name="recovers"/>: clients of this machine may do everything.
    /// </summary>
    public static SecurityContext Of(
        Func<ClusterMetadata> state, bool recovers, JwtValidator? tokens, ILoggerFactory loggers, TimeProvider time, long? memoryBytes = null)
    {
        AuditLog audit = new(loggers);
        Authorizer gate = new(() => state().Access, recovers, audit);
        FlowControl flow = new(gate, new QuotaTracker(() => state().Access, time), new ClientMemory(memoryBytes ?? ClientMemory.DefaultBytes));
        return new SecurityContext(gate, new Authenticator(state, tokens, audit, time), flow, audit);
    }
}
