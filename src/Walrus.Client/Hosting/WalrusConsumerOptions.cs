namespace Walrus.Client;

/// <summary>Options for a hosted consumer.</summary>
public sealed class WalrusConsumerOptions
{
    /// <summary>
    /// The number of entries processed concurrently. Default: 1, which preserves partition order in a single application instance, except
    /// for redeliveries.
    /// </summary>
    public int Concurrency { get; set; } = 1;

    /// <summary>
    /// The visibility timeout, after which a crashed consumer's entry is redelivered. Renewed while the handler runs. Default: 30 seconds.
    /// </summary>
    public TimeSpan Visibility { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The number of attempts before an entry is dead-lettered. The count restarts when the group's coordinator changes. Default: 5.
    /// </summary>
    public int TriesMax { get; set; } = 5;

    /// <summary>The delay before a failed entry is redelivered. Default: 5 seconds.</summary>
    public TimeSpan RetryAfter { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>The dead-letter topic, created on first use. Default: <c>TOPIC.GROUP.dead</c>.</summary>
    public string? DeadLetterTopic { get; set; }

    internal void Check()
    {
        new GroupOptions { Visibility = Visibility }.Check();
        ArgumentOutOfRangeException.ThrowIfLessThan(Concurrency, 1, nameof(Concurrency));
        ArgumentOutOfRangeException.ThrowIfLessThan(TriesMax, 1, nameof(TriesMax));
        ArgumentOutOfRangeException.ThrowIfLessThan(RetryAfter, Limits.GroupVisibilityMin, nameof(RetryAfter));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(RetryAfter, Limits.GroupVisibilityMax, nameof(RetryAfter));
    }
}
