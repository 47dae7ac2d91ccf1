using Walrus.Client;

namespace Walrus.Cli.Shell;

/// <summary>Caches topic names for completion. Refreshes in the background and keeps stale names on failure.</summary>
internal sealed class TopicNames(Func<CancellationToken, Task<IReadOnlyList<TopicSummary>>> ask, TimeProvider time) : IAsyncDisposable
{
    /// <summary>How long the shell caches topic names.</summary>
    public static readonly TimeSpan ShellTopicsAgeMax = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stop = new();
    private IReadOnlyList<string> _names = [];
    private Task _asking = Task.CompletedTask;
    private long? _askedAt;

    public IReadOnlyList<string> Known => Volatile.Read(ref _names);

    /// <summary>The current refresh, exposed for tests.</summary>
    public Task Asking => _asking;

    /// <summary>Starts a refresh if the cache is stale or the topics changed.</summary>
    public void Refresh(bool haveChanged = false)
    {
        var isFresh = _askedAt is { } askedAt && time.GetElapsedTime(askedAt) < ShellTopicsAgeMax;
        if (!_asking.IsCompleted || (isFresh && !haveChanged))
        {
            return;
        }

        _askedAt = time.GetTimestamp();
        _asking = AskAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _asking;
        _stop.Dispose();
    }

    private async Task AskAsync()
    {
        try
        {
            var topics = await ask(_stop.Token);
            Volatile.Write(ref _names, [.. topics.Select(topic => topic.Name)]);
        }
        catch (Exception exception) when (exception is WalrusException or OperationCanceledException or ObjectDisposedException)
        {
            // Keep the cached names. The next command reports the error.
        }
    }
}
