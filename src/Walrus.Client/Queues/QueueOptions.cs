namespace Walrus.Client;

/// <summary>Options for a queue's consumer.</summary>
/// <remarks>
/// Order, retries and dead letters are configs of the group, on the broker. At its start, the consumer sets each option that is not null,
/// unless an operator has set that config. It then logs the difference.
/// </remarks>
public sealed class QueueOptions
{
    private static readonly TimeSpan MaxBackoffDefault = TimeSpan.FromMinutes(15);

    /// <summary>The number of handlers that run at once in this consumer, from 1 to 10,000. Default: 1.</summary>
    public int Concurrency { get; set; } = 1;

    /// <summary>
    /// Whether a record waits until the earlier ones with its key are accepted or dead-lettered, in all consumers of the group. Declares
    /// <c>walrus.share.order=key</c>. Default: false, which declares nothing.
    /// </summary>
    public bool OrderByKey
    {
        get => DeclaredOrderByKey ?? false;
        set => DeclaredOrderByKey = value;
    }

    /// <summary>
    /// The attempts per record, from 2 to 1,000. Declares <c>share.delivery.count.limit</c>. Default: the group's, or 11.
    /// With the default backoff, they last 17 minutes.
    /// </summary>
    public int? DeliveryLimit { get; set; }

    /// <summary>
    /// The delay after the first failed attempt, which doubles each time. Declares <c>walrus.share.backoff.ms</c>. Default: the group's, or
    /// 1 second.
    /// </summary>
    public TimeSpan? Backoff { get; set; }

    /// <summary>The longest delay. Declares <c>walrus.share.backoff.max.ms</c>. Default: the group's, or 15 minutes.</summary>
    public TimeSpan? MaxBackoff { get; set; }

    /// <summary>
    /// The topic for rejected and exhausted records. Declares <c>errors.deadletterqueue.topic.name</c>. Default: the group's, or
    /// <c>GROUP.dead</c>.
    /// </summary>
    public string? DeadLetterTopic { get; set; }

    /// <summary>
    /// Whether to lose rejected and exhausted records, unless the group has a dead-letter topic. Declares
    /// <c>walrus.share.failed.records=drop</c>. Default: false.
    /// </summary>
    public bool DropFailedRecords { get; set; }

    /// <summary>
    /// Whether to accept a record of a type that the handlers' base type lists, but that has no handler. Default: false, which makes it a
    /// dead letter.
    /// </summary>
    public bool SkipUnhandledTypes { get; set; }

    /// <summary>
    /// Whether to accept a record of a type that this version of the application does not know. During a deployment that adds a type, the
    /// old instances then lose its records. Default: false, which retries the record like a failure.
    /// </summary>
    public bool SkipUnknownTypes { get; set; }

    /// <summary>
    /// How long a handler may run, up to 12 hours. Its token is then cancelled, and the attempt has failed. A handler that still runs after
    /// another <see cref="LockDuration"/> is abandoned. Default: null, which only reports a handler after two lock durations.
    /// </summary>
    public TimeSpan? HandlerTimeout { get; set; }

    /// <summary>How long a crashed consumer's records stay locked, from 1 second to 12 hours. Default: 30 seconds.</summary>
    public TimeSpan LockDuration { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The most records to lock beyond <see cref="Concurrency"/>, from 0 to 10,000. The consumer prefetches only what its handlers finish
    /// in about 100 ms. Default: 1,000.
    /// </summary>
    public int MaxPrefetch { get; set; } = 1_000;

    /// <summary>How long a shutdown lets handlers run before it cancels their token. Default: 20 seconds.</summary>
    public TimeSpan ShutdownTimeout { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>Null if the application has not set <see cref="OrderByKey"/>.</summary>
    internal bool? DeclaredOrderByKey { get; private set; }

    /// <summary>Set by <c>UseInbox</c> of Walrus.EntityFrameworkCore. It takes the application's services.</summary>
    internal Func<IServiceProvider, IQueueInbox>? CreateInbox { get; set; }

    /// <summary>Validates the options and returns a copy.</summary>
    /// <exception cref="ArgumentException">An option is invalid; the message names it.</exception>
    internal QueueOptions Snapshot()
    {
        Require<int>(Concurrency, 1, QueueLimits.InFlightMax, nameof(Concurrency));
        Require<int>(MaxPrefetch, 0, QueueLimits.InFlightMax, nameof(MaxPrefetch));
        Require(DeliveryLimit, 2, 1_000, nameof(DeliveryLimit));
        Require(MaxBackoff, TimeSpan.Zero, QueueLimits.VisibilityMax, nameof(MaxBackoff));
        Require(Backoff, TimeSpan.Zero, MaxBackoff ?? MaxBackoffDefault, $"{nameof(Backoff)}, which {nameof(MaxBackoff)} limits,");
        Require<TimeSpan>(LockDuration, TimeSpan.FromSeconds(1), QueueLimits.VisibilityMax, nameof(LockDuration));
        Require(HandlerTimeout, TimeSpan.FromMilliseconds(1), QueueLimits.VisibilityMax, nameof(HandlerTimeout));
        Require<TimeSpan>(ShutdownTimeout, TimeSpan.Zero, QueueLimits.VisibilityMax, nameof(ShutdownTimeout));
        if (DeadLetterTopic is not null && (!TopicName.TryParse(DeadLetterTopic, out TopicName name) || name.IsReserved))
        {
            throw new ArgumentException($"{nameof(DeadLetterTopic)} '{DeadLetterTopic}' is not a valid topic name.");
        }

        return DeadLetterTopic is not null && DropFailedRecords
            ? throw new ArgumentException($"Set either {nameof(DeadLetterTopic)} or {nameof(DropFailedRecords)}, not both.")
            : (QueueOptions)MemberwiseClone();
    }

    private static void Require<T>(T? value, T min, T max, string name)
        where T : struct, IComparable<T>
    {
        if (value?.CompareTo(min) < 0 || value?.CompareTo(max) > 0)
        {
            throw new ArgumentException($"{name} must be from {min} to {max}, not {value}.");
        }
    }
}
