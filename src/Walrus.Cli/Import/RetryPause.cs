namespace Walrus.Cli.Import;

/// <summary>Exponential backoff that stops after <paramref name="retryFor"/> without progress.</summary>
internal sealed class RetryPause(TimeSpan retryFor)
{
    private TimeSpan _next = Limits.ImportRetryPauseMin;

    /// <summary>Resets the backoff after progress.</summary>
    public void Reset() => _next = Limits.ImportRetryPauseMin;

    /// <summary>Returns the next delay, or null if that delay would end more than <c>retryFor</c> after the last progress.</summary>
    public TimeSpan? Next(TimeSpan sinceProgress)
    {
        var pause = _next;
        if (sinceProgress + pause > retryFor)
        {
            return null;
        }

        _next = pause * 2 < Limits.ImportRetryPauseMax ? pause * 2 : Limits.ImportRetryPauseMax;
        return pause;
    }
}
