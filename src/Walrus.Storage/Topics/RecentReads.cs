namespace Walrus.Storage.Topics;

/// <summary>Whether the engine's entries are being read, of whichever partition. Thread-safe.</summary>
internal sealed class RecentReads(TimeProvider time)
{
    private const long Never = long.MinValue;

    private long _lastAt = Never;

    /// <summary>True for <see cref="Limits.KeptCachedAfterRead"/> after a read.</summary>
    public bool Any => Volatile.Read(ref _lastAt) is var last and not Never && time.GetElapsedTime(last) < Limits.KeptCachedAfterRead;

    /// <summary>Entries are read now.</summary>
    public void Note() => Volatile.Write(ref _lastAt, time.GetTimestamp());
}
