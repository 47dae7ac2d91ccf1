namespace Walrus.Storage;

/// <summary>
/// What a topic keeps, per partition. An entry is removed when any bound that is set says so. Entries are removed oldest first, and only once they are durable;
/// reads stop seeing them at once, and disk space is freed in the background.
/// </summary>
public sealed record RetentionPolicy
{
    private readonly TimeSpan? _ageMax;
    private readonly long? _bytesMax;

    /// <summary>Everything stays until it is trimmed by hand.</summary>
    public static RetentionPolicy Keep { get; } = new();

    /// <summary>
    /// Entries stored longer ago are removed, whatever their timestamps say: all before the first younger one. Whole milliseconds, at least one; null keeps
    /// all.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">Below 1 ms or above <see cref="Limits.RetentionAgeMax"/>.</exception>
    public TimeSpan? AgeMax
    {
        get => _ageMax;
        init
        {
            if (value is { } age)
            {
                ArgumentOutOfRangeException.ThrowIfLessThan(age, TimeSpan.FromMilliseconds(1), nameof(AgeMax));
                ArgumentOutOfRangeException.ThrowIfGreaterThan(age, Limits.RetentionAgeMax, nameof(AgeMax));
                value = TimeSpan.FromMilliseconds(Math.Floor(age.TotalMilliseconds));
            }

            _ageMax = value;
        }
    }

    /// <summary>
    /// Bytes that a partition keeps, as stored (compressed or not). The oldest entries are removed in steps of about <see cref="Limits.PackIndexStrideBytes"/>
    /// while this many bytes remain, so a little more may stay. Null keeps all.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">Not positive.</exception>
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

    /// <summary>Removes entries that all cursors of the partition have passed. A partition without a cursor keeps all.</summary>
    public bool DropsConsumed { get; init; }

    /// <summary>True when nothing ever goes by itself.</summary>
    public bool KeepsAll => AgeMax is null && BytesMax is null && !DropsConsumed;
}
