namespace Walrus.Client;

/// <summary>Exponential backoff for polls and retries.</summary>
internal sealed class PollDelay
{
    private readonly TimeProvider _time;
    private readonly TimeSpan _min;
    private readonly TimeSpan _max;
    private TimeSpan _next;

    public PollDelay(TimeProvider time, TimeSpan min, TimeSpan max)
    {
        if (min <= TimeSpan.Zero || max < min || max > WalrusClientOptions.WaitMax)
        {
            throw new ArgumentException(
                $"Invalid poll delays {min} to {max}: they must be positive, ascending and at most {WalrusClientOptions.WaitMax}.");
        }

        _time = time;
        _min = min;
        _max = max;
        _next = min;
    }

    public void Reset() => _next = _min;

    /// <summary>Waits, then doubles the delay.</summary>
    public Task WaitAsync(CancellationToken cancellationToken)
    {
        TimeSpan pause = _next;
        _next = _next >= _max / 2 ? _max : _next * 2;
        return Task.Delay(pause, _time, cancellationToken);
    }
}
