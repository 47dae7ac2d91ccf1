namespace Walrus.Storage;

/// <summary>
/// A topic's retention limits, applied per partition. The oldest durable entries are removed when any limit is exceeded. Disk space is
/// freed in the background.
/// </summary>
public sealed record RetentionPolicy
{
    private readonly TimeSpan? _ageMax;
    private readonly long? _bytesMax;

    /// <summary>Retains entries until they are trimmed explicitly.</summary>
    public static RetentionPolicy Keep { get; } = new();

    /// <summary>
    /// The maximum time since an entry was stored, regardless of its timestamp. Rounded down to milliseconds. Null means unlimited.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">Below 1 ms or above 36,525 days.</exception>
    public TimeSpan? AgeMax
    {
        get => _ageMax;
        init
        {
            if (value is { } age)
            {
                ArgumentOutOfRangeException.ThrowIfLessThan(age, TimeSpan.FromMilliseconds(1), nameof(AgeMax));
                ArgumentOutOfRangeException.ThrowIfGreaterThan(age, EntryTimestamp.RetentionAgeMax, nameof(AgeMax));
                value = TimeSpan.FromMilliseconds(Math.Floor(age.TotalMilliseconds));
            }

            _ageMax = value;
        }
    }

    /// <summary>
    /// The size limit of a partition, in stored bytes (after any compression). Null means unlimited. The oldest entries are removed in
    /// steps of about 64 KiB, as long as at least this many bytes remain. A partition may therefore keep
    /// slightly more.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is not positive.</exception>
    public long? BytesMax
    {
        get => _bytesMax;
        init
        {
            if (value is { } bytes)
            {
                ArgumentOutOfRangeException.ThrowIfNegativeOrZero(bytes, nameof(BytesMax));
            }

            _bytesMax = value;
        }
    }

    /// <summary>True to delete entries that all cursors of the partition have read. Has no effect on a partition without cursors.</summary>
    public bool DropsConsumed { get; init; }

    /// <summary>True if no retention limit is set.</summary>
    public bool KeepsAll => AgeMax is null && BytesMax is null && !DropsConsumed;
}
