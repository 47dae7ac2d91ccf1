using System.Globalization;

namespace Walrus.Consensus;

/// <summary>A one-based Raft log index. The type does not validate its value.</summary>
public readonly record struct LogIndex(long Value) : IComparable<LogIndex>
{
    /// <summary>The index before the first entry.</summary>
    public static LogIndex Zero => default;

    /// <summary>The index directly after this one.</summary>
    public LogIndex Next => new(Value + 1);

    /// <summary>The index directly before this one.</summary>
    public LogIndex Previous => new(Value - 1);

    /// <summary>Advances an index by a number of entries.</summary>
    public static LogIndex operator +(LogIndex index, long entries) => new(index.Value + entries);

    /// <summary>Returns the signed distance between two indexes.</summary>
    public static long operator -(LogIndex left, LogIndex right) => left.Value - right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(LogIndex left, LogIndex right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(LogIndex left, LogIndex right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(LogIndex left, LogIndex right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(LogIndex left, LogIndex right) => left.Value >= right.Value;

    /// <summary>Returns the greater index.</summary>
    public static LogIndex Max(LogIndex left, LogIndex right) => left.Value >= right.Value ? left : right;

    /// <summary>Returns the smaller index.</summary>
    public static LogIndex Min(LogIndex left, LogIndex right) => left.Value <= right.Value ? left : right;

    /// <summary>Compares indexes numerically.</summary>
    public int CompareTo(LogIndex other) => Value.CompareTo(other.Value);

    /// <summary>Formats the index as a decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
