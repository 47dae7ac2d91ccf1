using Walrus.Backup;

namespace Walrus.Cli.Import;

/// <summary>Exponential backoff that stops after <paramref name="retryFor"/> without progress.</summary>
internal sealed class RetryPause(TimeSpan retryFor)
{
    /// <summary>Initial reconnect backoff of an import.</summary>
    public static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);

    private readonly Backoff _backoff = new(PauseMin, RetryingClient.ImportRetryPauseMax, static () => 0);

    /// <summary>Resets the backoff after progress.</summary>
    public void Reset() => _backoff.Reset();

    /// <summary>Returns the next delay, or null if that delay would end more than <c>retryFor</c> after the last progress.</summary>
    public TimeSpan? Next(TimeSpan sinceProgress)
    {
        var pause = _backoff.Next();
        return sinceProgress + pause > retryFor ? null : pause;
    }
}
