namespace Walrus.Cluster.Queues;

/// <summary>What follows a failed delivery. The values are stored.</summary>
internal enum FailureKind : byte
{
    Retry = 0,

    /// <summary>The last attempt has failed. The record awaits its dead letter.</summary>
    Exhausted = 1,

    /// <summary>A consumer has rejected the record. It awaits its dead letter.</summary>
    Rejected = 2,
}

/// <summary>An unacknowledged record that was delivered <paramref name="Count"/> times.</summary>
internal readonly record struct FailedDelivery(Offset Offset, int Count, FailureKind Kind = FailureKind.Retry)
{
    public const int ReasonBytesMax = 512;
    public const int ErrorBytesMax = 1_536;

    /// <summary>Why a consumer rejected or released the record, or null.</summary>
    public string? Reason { get; init; }

    /// <summary>For a record that awaits its dead letter: the exception's type, a line feed and the top of its stack trace.</summary>
    public string? Error { get; init; }

    /// <summary>Set once the record's dead letter may have been written.</summary>
    public LetterStamp? Stamp { get; init; }

    /// <summary>Set only in the log. A running coordinator keeps the due time on its monotonic clock.</summary>
    public StoredBackoff Backoff { get; init; }
}

/// <summary>The idempotent producer of one batch of letters. A partition stores only the first batch that has these values.</summary>
internal readonly record struct LetterStamp(ProducerId Producer, ProducerEpoch Epoch);

/// <summary>A backoff that ends at a Unix time. Its length limits the harm of a clock that is behind. The default is no backoff.</summary>
internal readonly record struct StoredBackoff(long EndMs, int LengthMs)
{
    public static StoredBackoff Of(DateTimeOffset now, TimeSpan length)
    {
        int lengthMs = (int)Math.Max(0, Math.Ceiling(length.TotalMilliseconds));
        return lengthMs > 0 ? new(Math.Max(0, now.ToUnixTimeMilliseconds()) + lengthMs, lengthMs) : default;
    }

    public TimeSpan RemainingAt(DateTimeOffset now) =>
        TimeSpan.FromMilliseconds(Math.Clamp(EndMs - now.ToUnixTimeMilliseconds(), 0, LengthMs));
}
