using Walrus.Client;

namespace Walrus.Backup;

/// <summary>
/// Retries idempotent requests for up to <paramref name="retryFor"/>. Calls <paramref name="onFailure"/> before the first retry.
/// </summary>
internal sealed class RetryingClient(WalrusClient client, TimeProvider time, TimeSpan retryFor, Action<WalrusException> onFailure)
{
    /// <summary>Maximum reconnect backoff of an import.</summary>
    public static readonly TimeSpan ImportRetryPauseMax = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);

    private int _hasFailed;

    /// <summary>The underlying client, for requests that must not be retried.</summary>
    public WalrusClient Client => client;

    /// <summary>Retries a request that has no result.</summary>
    public Task RetryAsync(Func<WalrusClient, Task> send, CancellationToken cancellationToken) => RetryAsync(
        async target =>
        {
            await send(target);
            return true;
        },
        cancellationToken);

    /// <summary>Retries until the request succeeds, fails permanently, or the retry period ends.</summary>
    public async Task<T> RetryAsync<T>(Func<WalrusClient, Task<T>> ask, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var backoff = new Backoff(PauseMin, ImportRetryPauseMax, static () => 0);
        while (true)
        {
            var pause = backoff.Next();
            try
            {
                return await ask(client);
            }
            catch (WalrusException exception)
                when (time.GetElapsedTime(began) + pause < retryFor
                    && (exception.IsTransient || exception is OutcomeUnknownException or RequestTimeoutException))
            {
                if (Interlocked.Exchange(ref _hasFailed, 1) == 0)
                {
                    onFailure(exception);
                }
            }

            await Task.Delay(pause, time, cancellationToken);
        }
    }
}
