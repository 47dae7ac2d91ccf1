namespace Walrus.EntityFrameworkCore;

/// <summary>A row of <c>walrus_outbox</c>: a record that the broker has not acknowledged yet. Times are Unix milliseconds.</summary>
/// <remarks>Add rows only through <see cref="IOutbox"/>. EF Core's proxies need virtual properties.</remarks>
public class OutboxRecord
{
    /// <summary>The header that has <see cref="Id"/> as text.</summary>
    public const string IdHeader = "walrus-record-id";

    internal const int ErrorLengthMax = 1_000;

    /// <summary>The order of insertion, which the database assigns.</summary>
    public virtual long Sequence { get; set; }

    /// <summary>The record's ID, which is the same each time that it is published.</summary>
    public virtual Guid Id { get; set; }

    /// <summary>The topic.</summary>
    public virtual string Topic { get; set; } = "";

    /// <summary>The key, or null.</summary>
    public virtual byte[]? Key { get; set; }

    /// <summary>
    /// Rows with equal hashes are published in order. It covers the topic, the key or else the ID, and <see cref="DeliverAt"/>.
    /// </summary>
    public virtual long KeyHash { get; set; }

    /// <summary>The serialized value, or null for a tombstone.</summary>
    public virtual byte[]? Value { get; set; }

    /// <summary>The encoded headers.</summary>
    public virtual byte[] Headers { get; set; } = [];

    /// <summary>The partition, if the application has chosen one.</summary>
    public virtual int? Partition { get; set; }

    /// <summary>The timestamp, if the application has set one.</summary>
    public virtual long? Timestamp { get; set; }

    /// <summary>When a scheduled record is due.</summary>
    public virtual long? DeliverAt { get; set; }

    /// <summary>When the record was added.</summary>
    public virtual long EnqueuedAt { get; set; }

    /// <summary>When publishing last failed, or 0. A failed record blocks its key.</summary>
    public virtual long FailedAt { get; set; }

    /// <summary>The broker's error code or the exception's type of the last failure.</summary>
    public virtual string? ErrorType { get; set; }

    /// <summary>The message of the last failure.</summary>
    public virtual string? Error { get; set; }

    /// <summary>The order of the calls that added the rows of one context. It is not stored.</summary>
    internal long AddedAs { get; set; }

    internal long Bytes => (long)(Key?.Length ?? 0) + (Value?.Length ?? 0) + Headers.Length;
}
