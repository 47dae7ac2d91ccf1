namespace Walrus.Cli.Import;

/// <summary>Exponential backoff that stops after <paramref name="retryFor"/> without progress.</summary>
internal sealed class RetryPause(TimeSpan retryFor)
{
    private readonly Backoff _backoff = new(Limits.ImportRetryPauseMin, Limits.ImportRetryPauseMax, static () => 0);

    /// <summary>Resets the backoff after progress.</summary>
    public void Reset() => _backoff.Reset();

    /// <summary>Returns the next delay, or null if that delay would end more than <c>retryFor</c> after the last progress.</summary>
    public TimeSpan? Next(TimeSpan sinceProgress)
    {
        var pause = _backoff.Next();
        return sinceProgress + pause > retryFor ? null : pause;
    }
}
