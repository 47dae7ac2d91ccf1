using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Security;

namespace Walrus.Broker.Node.Clustering;

/// <summary>Reports why a cluster that looks secured is not, in the log and in <c>cluster status</c>. Thread-safe.</summary>
internal sealed partial class SecurityWarnings(IClusterView view, NodeOptions options, ILogger<SecurityWarnings> log)
{
    private volatile LoginWarnings? _logins;

    /// <summary>The warnings that apply now, each with its fix.</summary>
    public string[] Current
    {
        get
        {
            ClusterMetadata state = view.State;
            string[] logins = CheckLogins(state.Access);
            bool requiresTls = options.PeerTls is not null && !options.PeerTlsTakesPlain;
            return PeerPortWarning.Describe(state, requiresTls) is { } peerPort ? [.. logins, peerPort] : logins;
        }
    }

    /// <summary>Logs a warning each time that it appears. Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        string[] logged = [];
        while (true)
        {
            ClusterMetadata state = view.State;
            string[] current = Current;
            foreach (string warning in current.Except(logged, StringComparer.Ordinal))
            {
                LogUnprotected(warning);
            }

            logged = current;
            await view.SettingsChangedAsync(state, cancellationToken);
        }
    }

    private string[] CheckLogins(AccessTable access)
    {
        if (_logins is not { } known || !ReferenceEquals(known.Access, access))
        {
            _logins = known = new LoginWarnings(access, [.. Describe(access)]);
        }

        return known.Texts;
    }

    /// <summary>Checks the passwords of administrators only, because each check takes milliseconds.</summary>
    private static IEnumerable<string> Describe(AccessTable access)
    {
        foreach (User user in access.Users.Values.Where(static user => user.IsAdministrator && user.Credentials.Any(PasswordUsers.IsEmpty)))
        {
            yield return $"The administrator '{user.Name}' has an empty password, which does not log in. "
                + $"Replace it with `walrus-cli users password {user.Name}`.";
        }
    }

    [LoggerMessage(1332, LogLevel.Warning, "{Warning}")]
    private partial void LogUnprotected(string warning);

    private sealed record LoginWarnings(AccessTable Access, string[] Texts);
}
