namespace Walrus.Storage.Topics;

/// <summary>Tracks whether any partition was read recently. Thread-safe.</summary>
internal sealed class RecentReads(TimeProvider time)
{
    /// <summary>For this long after any read, recently filled journal files are left in the page cache instead of being evicted.</summary>
    private static readonly TimeSpan KeptCachedAfterRead = TimeSpan.FromSeconds(1);

    private const long Never = long.MinValue;

    private long _lastAt = Never;

    /// <summary>
    /// True if any partition was read within the last second (<see cref="KeptCachedAfterRead"/>). Recently filled journal files then
    /// stay in the page cache.
    /// </summary>
    public bool Any => Volatile.Read(ref _lastAt) is var last and not Never && time.GetElapsedTime(last) < KeptCachedAfterRead;

    public void Note() => Volatile.Write(ref _lastAt, time.GetTimestamp());
}
