namespace Walrus.Client;

/// <summary>Polling options for <see cref="WalrusClient.ConsumeAsync"/>.</summary>
internal sealed record ConsumeOptions
{
    /// <summary>Whether to wait for new entries at the end of the log. Default: false, which ends the stream.</summary>
    public bool Follow { get; init; }

    /// <summary>
    /// The initial poll delay when following. It doubles after each empty poll and resets after an entry. Default: 10 ms.
    /// </summary>
    public TimeSpan PollDelayMin { get; init; } = TimeSpan.FromMilliseconds(10);

    /// <summary>The maximum poll delay when following. Default: 500 ms.</summary>
    public TimeSpan PollDelayMax { get; init; } = TimeSpan.FromMilliseconds(500);
}
