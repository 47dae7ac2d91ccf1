using Microsoft.Extensions.Logging;
using Walrus.Cluster;

namespace Walrus.Broker.Access;

/// <summary>What all doors of a node share to find out who a client is and what it may do.</summary>
/// <param name="Gate">Decides.</param>
/// <param name="Desk">Lets clients log in.</param>
/// <param name="Rates">Holds users to their bounds.</param>
/// <param name="Audit">Writes down what matters later.</param>
internal sealed record AccessDoor(AccessGate Gate, LoginDesk Desk, UserRates Rates, AuditLog Audit)
{
    /// <summary>
    /// The door of a node whose newest metadata <paramref name="state"/> gives. <paramref name="recovers"/>: clients of this machine may do everything.
    /// </summary>
    public static AccessDoor Of(Func<ClusterMetadata> state, bool recovers, TokenDesk? tokens, ILoggerFactory loggers, TimeProvider time)
    {
        AuditLog audit = new(loggers);
        return new AccessDoor(new AccessGate(() => state().Access, recovers, audit), new LoginDesk(state, tokens, audit, time), new UserRates(() => state().Access, time), audit);
    }
}
