using System.Security.Authentication;
using Walrus.Client;
using Walrus.Mirroring.Configuration;

namespace Walrus.Mirroring.Clients;

/// <summary>Owns the native connection to a source, if that is a Walrus cluster. Thread-safe.</summary>
internal sealed class NativeSource(SourceLogin login, TimeSpan timeout, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    private readonly SemaphoreSlim _gate = new(1);
    private WalrusClient? _client;
    private WalrusSource? _source;
    private long? _unansweredAt;

    /// <summary>Set if the source is a Walrus cluster that rejects the native login, or does not respond to the native protocol.</summary>
    public Difference? Problem { get; private set; }

    /// <summary>Returns null for another kind of cluster, or if there is a <see cref="Problem"/>.</summary>
    public async Task<WalrusSource?> FindAsync(string? clusterId, (string Host, int Port)[] nodes, CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken);
        try
        {
            // Kafka's cluster IDs are in Base64, and Redpanda's have a prefix.
            var isDue = Problem is null || (_unansweredAt is { } at && time.GetElapsedTime(at) >= RetryInterval);
            if (_source is null && isDue && Guid.TryParseExact(clusterId, "D", out _))
            {
                _client ??= new WalrusClient(new WalrusClientOptions
                {
                    Servers = [.. nodes.Take(ServerAddress.ServersMax).Select(static node => new ServerAddress(node.Host, node.Port))],
                    Security = login.Security,
                    RequestTimeout = timeout,
                    TimeProvider = time,
                });
                await _client.TopicsAsync(cancellationToken);
                _source = new WalrusSource(_client);
                Problem = null;
            }
        }
        catch (Exception failure) when (failure is AuthenticationException or WalrusException { IsTransient: false })
        {
            Problem = Unreadable(failure, "use another login");
            _unansweredAt = null;
        }
        catch (WalrusException failure)
        {
            // The source has just responded to a Kafka request, so a proxy may pass only that protocol.
            Problem = Unreadable(failure, "let the mirror reach its nodes without a Kafka proxy");
            _unansweredAt = time.GetTimestamp();
        }
        finally
        {
            _gate.Release();
        }

        return _source;
    }

    public ValueTask DisposeAsync()
    {
        _gate.Dispose();
        return _client?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    private static Difference Unreadable(Exception failure, string fix) =>
        Difference.Loss($"native groups, cursors and partitioners cannot be read from the source ({failure.Message}): {fix}");
}
