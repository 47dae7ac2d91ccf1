using Walrus.Client;

namespace Walrus.Cli.Backup;

/// <summary>Asks again while a node or its cluster is away: for questions, and for what may be done twice without fear.</summary>
/// <param name="client">The client.</param>
/// <param name="time">The clock.</param>
/// <param name="retryFor">How long.</param>
/// <param name="onFailure">Told when an answer does not come for the first time.</param>
internal sealed class PatientClient(WalrusClient client, TimeProvider time, TimeSpan retryFor, Action<WalrusException> onFailure)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);

    private int _hasFailed;

    /// <summary>The client, for what is asked once.</summary>
    public WalrusClient Client => client;

    /// <summary>Retries a request that has no result.</summary>
    public Task RetryAsync(Func<WalrusClient, Task> send, CancellationToken cancellationToken) => RetryAsync(
        async target =>
        {
            await send(target);
            return true;
        },
        cancellationToken);

    /// <summary>The answer.</summary>
    /// <exception cref="WalrusException">None came in time, or it is one that will not change.</exception>
    public async Task<T> RetryAsync<T>(Func<WalrusClient, Task<T>> ask, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        for (var pause = PauseMin; ; pause = pause * 2 < Limits.ImportRetryPauseMax ? pause * 2 : Limits.ImportRetryPauseMax)
        {
            try
            {
                return await ask(client);
            }
            catch (WalrusException exception) when (time.GetElapsedTime(began) + pause < retryFor && (exception.IsTransient || exception is OutcomeUnknownException or RequestTimeoutException))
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
