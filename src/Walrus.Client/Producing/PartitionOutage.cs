namespace Walrus.Client.Producing;

/// <summary>Tells from the broker's responses whether a partition is offline. A failover is too short to count. Not thread-safe.</summary>
internal sealed class PartitionOutage(TimeProvider time)
{
    private static readonly TimeSpan DurationMin = TimeSpan.FromSeconds(5);

    private long? _since;

    /// <summary>The broker's last error while the partition is offline, and otherwise null.</summary>
    public WalrusException? Cause { get; private set; }

    public void OnStored()
    {
        _since = null;
        Cause = null;
    }

    public void OnFailed(SendAttemptResult end, long attemptedAt)
    {
        bool isFromBroker = end.Cause is ServerErrorException or OutcomeUnknownException { InnerException: ServerErrorException };
        if (!isFromBroker || end.Outcome is not (SendAttemptOutcome.NotNow or SendAttemptOutcome.Unknown))
        {
            OnStored();
            return;
        }

        _since ??= attemptedAt;
        Cause = time.GetElapsedTime(_since.Value) >= DurationMin ? end.Cause : null;
    }
}
