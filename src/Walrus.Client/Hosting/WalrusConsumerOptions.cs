using System.ComponentModel;

namespace Walrus.Client;

/// <summary>Options for a hosted consumer.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WalrusConsumerOptions
{
    private int? _triesMax;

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
    /// The number of attempts before an entry is dead-lettered, up to the group's delivery limit. Default: that limit, or 5 without one.
    /// </summary>
    public int TriesMax
    {
        get => _triesMax ?? QueuePolicy.DeliveryLimitDefault;
        set => _triesMax = value;
    }

    /// <summary>The delay before a failed entry is redelivered, unless the group has a backoff. Default: 5 seconds.</summary>
    public TimeSpan RetryAfter { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The dead-letter topic of a group without <c>errors.deadletterqueue.topic.name</c>, created on first use. Default:
    /// <c>TOPIC.GROUP.dead</c>.
    /// </summary>
    public string? DeadLetterTopic { get; set; }

    internal ConsumerSettings ToSettings(string topic, string group) =>
        new(topic, group, Concurrency, Visibility) { TriesMax = _triesMax, RetryAfter = RetryAfter, FallbackTopic = DeadLetterTopic };

    internal void Check()
    {
        new GroupOptions { Visibility = Visibility }.Check();
        ArgumentOutOfRangeException.ThrowIfLessThan(Concurrency, 1, nameof(Concurrency));
        ArgumentOutOfRangeException.ThrowIfLessThan(TriesMax, 1, nameof(TriesMax));
        ArgumentOutOfRangeException.ThrowIfLessThan(RetryAfter, Limits.GroupVisibilityMin, nameof(RetryAfter));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(RetryAfter, Limits.GroupVisibilityMax, nameof(RetryAfter));
    }
}
