namespace Walrus.Client;

/// <summary>Options for <see cref="WalrusClient.ReceiveAsync"/> and <see cref="WalrusClient.TakeAsync"/>.</summary>
internal sealed record GroupOptions
{
    /// <summary>
    /// The visibility timeout, after which an unacknowledged entry is redelivered. It must cover the processing of a whole batch. Default:
    /// 30 seconds.
    /// </summary>
    public TimeSpan Visibility { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The number of entries per request, from 1 to 1,000. Default: 16 for RECEIVE and 1 for TAKE. With
    /// TAKE, entries that were fetched but not enumerated are lost.
    /// </summary>
    public int? BatchEntries { get; init; }

    /// <summary>Whether to also load keys, headers and timestamps into <see cref="Delivery.Data"/>.</summary>
    public bool IsWhole { get; init; }

    /// <summary>Whether to wait for new entries at the end of the log. Default: false, which ends the stream.</summary>
    public bool Follow { get; init; }

    /// <summary>
    /// The long-poll duration when following. Capped at 10 seconds, half the request timeout and a fifth of
    /// <see cref="WalrusClientOptions.SilenceTimeout"/>. Default: 5 seconds.
    /// </summary>
    public TimeSpan Wait { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long to retry while the broker is unavailable. Zero disables retries. Default: 2 minutes, which is long enough to detect a dead
    /// connection.
    /// </summary>
    public TimeSpan RetryFor { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Requests <see cref="Protocol.GroupRequest.KeepsExhausted"/> and <see cref="Protocol.GroupRequest.IsolatesSuspects"/>.
    /// </summary>
    internal bool IsForWorkers { get; init; }

    /// <summary>Called after each poll, with its error or null.</summary>
    internal Action<WalrusException?>? Polled { get; init; }

    internal void Check()
    {
        if (Visibility < QueueLimits.VisibilityMin || Visibility > QueueLimits.VisibilityMax)
        {
            throw new ArgumentException(
                $"{nameof(Visibility)} must be from {QueueLimits.VisibilityMin} to {QueueLimits.VisibilityMax}, not {Visibility}.");
        }

        if (BatchEntries is < 1 or > QueueLimits.EntriesMax)
        {
            throw new ArgumentException($"{nameof(BatchEntries)} must be from 1 to {QueueLimits.EntriesMax}, not {BatchEntries}.");
        }

        if (Wait < TimeSpan.Zero || RetryFor < TimeSpan.Zero)
        {
            throw new ArgumentException($"{nameof(Wait)} and {nameof(RetryFor)} must not be negative.");
        }
    }
}
