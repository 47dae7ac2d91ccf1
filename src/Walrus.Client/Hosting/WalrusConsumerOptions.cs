namespace Walrus.Client;

/// <summary>How a hosted consumer deals with its entries.</summary>
public sealed class WalrusConsumerOptions
{
    /// <summary>
    /// Entries that are dealt with at once, 1 unless set. With 1, and one instance of the application, entries of a partition come in their order, but for
    /// those that come again.
    /// </summary>
    public int Concurrency { get; set; } = 1;

    /// <summary>How long an entry stays this consumer's when the program dies. While its handler works this is renewed, however long that takes.</summary>
    public TimeSpan Visibility { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How often an entry is tried before it goes to the dead letters; counted by the group's owner in the cluster, which begins anew when it changes.
    /// </summary>
    public int TriesMax { get; set; } = 5;

    /// <summary>The pause before an entry comes again whose handler has thrown.</summary>
    public TimeSpan RetryAfter { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>The topic for entries that failed too often; null is <c>TOPIC.GROUP.dead</c>. It is made when it is needed first.</summary>
    public string? DeadLetterTopic { get; set; }

    /// <summary>Checks the bounds.</summary>
    /// <exception cref="ArgumentException">One is broken.</exception>
    internal void Check()
    {
        new GroupOptions { Visibility = Visibility }.Check();
        ArgumentOutOfRangeException.ThrowIfLessThan(Concurrency, 1, nameof(Concurrency));
        ArgumentOutOfRangeException.ThrowIfLessThan(TriesMax, 1, nameof(TriesMax));
        ArgumentOutOfRangeException.ThrowIfLessThan(RetryAfter, Limits.GroupVisibilityMin, nameof(RetryAfter));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(RetryAfter, Limits.GroupVisibilityMax, nameof(RetryAfter));
    }
}
