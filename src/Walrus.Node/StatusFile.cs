using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Broker.Hosting;
using Walrus.Broker.Node;
using Walrus.Peers;

namespace Walrus.Node;

/// <summary>
/// Publishes the node's readiness and address for eng/healthcheck and walrus-cli, which cannot see the flags of their container. The time
/// in the file shows whether the node still runs.
/// </summary>
internal static partial class StatusFile
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Writes the file before it returns, and then periodically. The last write follows <paramref name="stopping"/>.</summary>
    public static async Task RunAsync(NodeHost host, NodeOptions options, Task stopping, TimeProvider time)
    {
        if (options.StatusFile is not { } path)
        {
            return;
        }

        LifecycleState lifecycle = host.Services.GetRequiredService<LifecycleState>();
        string? address = null;
        bool hasWarned = false;
        while (!stopping.IsCompleted)
        {
            Write(lifecycle.Health.Reason.ReplaceLineEndings(" "));
            await stopping.WaitAsync(Interval, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Write("stopping");

        void Write(string status)
        {
            try
            {
                address ??= AddressOf(host.Client, options);
                Replace(path, $"time={time.GetUtcNow().ToUnixTimeSeconds()}\nstatus={status}\naddress={address}\n");
                hasWarned = false;
            }
            catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or CryptographicException)
            {
                if (!hasWarned)
                {
                    LogNotWritten(host.Services.GetRequiredService<ILogger<NodeHost>>(), path, problem.Message);
                }

                hasWarned = true;
            }
        }
    }

    /// <summary>Returns a connection string for a client on this machine. With TLS, the host must be a name in the certificate.</summary>
    private static string AddressOf(IPEndPoint bound, NodeOptions options)
    {
        bool isWildcard = bound.Address.Equals(IPAddress.Any) || bound.Address.Equals(IPAddress.IPv6Any);
        string local = (isWildcard ? IPAddress.Loopback : bound.Address).ToString();
        if (options.ClientTls is not { } tls || options.ClientTlsTakesPlain)
        {
            return new PeerAddress(local, bound.Port).ToString();
        }

        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(File.ReadAllText(tls.Certificate));
        string?[] names =
        [
            local, isWildcard ? "localhost" : options.Client.Host, options.RaftAdvertisedHost, Dns.GetHostName(),
            options.ClientAdvertisedHost, options.ClientAdvertised?.Host,
        ];
        string host = Array.Find(names, name => Uri.CheckHostName(name) != UriHostNameType.Unknown && certificate.MatchesHostname(name!))
            ?? local;
        return $"walrus://{new PeerAddress(host, bound.Port)}?ca={Uri.EscapeDataString(Path.GetFullPath(tls.Authorities))}";
    }

    private static void Replace(string path, string text)
    {
        // CreateNew does not follow a link that another account has put in a shared directory.
        string next = path + ".new";
        File.Delete(next);
        using (StreamWriter writer = new(next, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write }))
        {
            writer.Write(text);
        }

        File.Move(next, path, overwrite: true);
    }

    [LoggerMessage(
        1019,
        LogLevel.Warning,
        "Cannot write the status file {Path} ({Reason}), so the image's health check fails. Set WALRUS_STATUS_FILE to a writable path")]
    private static partial void LogNotWritten(ILogger logger, string path, string reason);
}
