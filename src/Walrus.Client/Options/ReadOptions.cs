namespace Walrus.Client;

/// <summary>Options for <see cref="WalrusClient.ReadAsync"/>.</summary>
internal sealed record ReadOptions
{
    /// <summary>The partition to read. Default: 0.</summary>
    public int Partition { get; init; }

    /// <summary>Whether to wait for new entries at the end of the log. Default: false, which ends the stream.</summary>
    public bool Follow { get; init; }

    /// <summary>
    /// How long to retry an unavailable broker when following. Zero disables retries. Default: 2 minutes, which is long enough to detect a
    /// dead connection.
    /// </summary>
    public TimeSpan RetryFor { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// The initial poll delay when following. It doubles after each empty poll and resets after an entry. Default: 10 ms.
    /// </summary>
    public TimeSpan PollDelayMin { get; init; } = TimeSpan.FromMilliseconds(10);

    /// <summary>The maximum poll delay when following. Default: 500 ms.</summary>
    public TimeSpan PollDelayMax { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Whether <see cref="RetryFor"/> also applies without <see cref="Follow"/>.</summary>
    internal bool AlwaysRetries { get; init; }

    /// <summary>Whether to include the retried jobs of queues.</summary>
    internal bool ReadsRetries { get; init; }
}
