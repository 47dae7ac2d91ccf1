using Walrus.Client;
using Walrus.Durable.Outbox;

namespace Walrus.Durable;

/// <summary>An entry that the broker rejected for its own fault, such as its size. It stays on disk until it is deleted.</summary>
public sealed class RejectedEntry
{
    internal RejectedEntry(StoredEntry entry, string reason, Offset end)
    {
        Number = entry.Number;
        Topic = entry.Topic.Value;
        Partition = entry.Partition;
        Data = entry.Data;
        Reason = reason;
        End = end;
    }

    /// <summary>The entry's number in the local log.</summary>
    public long Number { get; }

    /// <summary>The target topic.</summary>
    public string Topic { get; }

    /// <summary>The partition that the caller specified, or null.</summary>
    public int? Partition { get; }

    /// <summary>The value, key, headers and timestamp.</summary>
    public EntryData Data { get; }

    /// <summary>The broker's error message.</summary>
    public string Reason { get; }

    /// <summary>The offset after this entry in the log of rejected entries.</summary>
    internal Offset End { get; }
}
