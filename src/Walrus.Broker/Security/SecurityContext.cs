using Microsoft.Extensions.Logging;
using Walrus.Broker.Memory;
using Walrus.Cluster.Metadata;
using Walrus.Security;

namespace Walrus.Broker.Security;

/// <summary>The authentication, authorization, flow control and audit components that all front ends share.</summary>
internal sealed record SecurityContext(Authorizer Authorizer, Authenticator Authenticator, FlowControl Flow, AuditLog Audit)
{
    /// <summary>Null unless token logins are enabled.</summary>
    public JwtValidator? Tokens { get; private init; }

    /// <summary>
    /// <paramref name="state"/> returns the current metadata. With <paramref name="recovers"/>, loopback clients bypass authorization.
    /// </summary>
    public static SecurityContext Of(
        Func<ClusterMetadata> state,
        bool recovers,
        JwtValidator? tokens,
        ILoggerFactory loggers,
        TimeProvider time,
        long? memoryBytes = null,
        SubjectRules? certificateRules = null)
    {
        AuditLog audit = new(loggers);
        Authorizer gate = new(() => state().Access, recovers, audit);
        FlowControl flow =
            new(gate, new QuotaTracker(() => state().Access, time), new ClientMemory(memoryBytes ?? ClientMemory.DefaultBytes));
        Authenticator authenticator = new(state, tokens, audit, time) { CertificateRules = certificateRules };
        return new SecurityContext(gate, authenticator, flow, audit) { Tokens = tokens };
    }
}
