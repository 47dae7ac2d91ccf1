using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Security;

/// <summary>Finds the token settings that do not have their intended effect, for the cluster status. Thread-safe.</summary>
internal sealed class TokenWarnings(JwtValidator tokens, AuditLog audit)
{
    private const int LoggedMax = 1_000;

    private readonly Lock _lock = new();
    private readonly HashSet<string> _logged = [];
    private volatile string[]? _neverSeen;

    /// <summary>Notes an accepted token. Each distinct warning is logged once.</summary>
    public void Add(ValidatedToken token, ClusterMetadata state)
    {
        lock (_lock)
        {
            _neverSeen = [.. token.AbsentClaims.Intersect(_neverSeen ?? token.AbsentClaims, StringComparer.Ordinal)];
            if (DescribeNeverSeen(state) is { } absent && _logged.Count < LoggedMax && _logged.Add(absent))
            {
                audit.TokenAccepted($"this node {absent}");
            }
        }
    }

    /// <summary>Returns phrases that follow the node's name, and null for each check that passes.</summary>
    public string?[] Describe(ClusterMetadata state) =>
    [
        (tokens.Keys as IssuerKeys)?.CheckHealth(),
        DescribeNeverSeen(state),
        state.Access.Rules.HasGroupDeny && !tokens.Options.SeesAllGroups
            ? $"rejects tokens without groups, because a grant denies a group: {TokenPolicy.GroupDenyFix}"
            : null,
    ];

    private string? DescribeNeverSeen(ClusterMetadata state) => _neverSeen is [var claim, ..] && state.Access.Rules.HasGroupDeny
        ? $"has seen no token with the claim {claim}: if --token-groups-claim is misspelt, group denies have no effect"
        : null;
}
