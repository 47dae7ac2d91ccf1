using System.Globalization;

namespace Walrus.Cluster;

/// <summary>
/// The Raft index of the last applied metadata command, or 0. Not every Raft entry is a command, so wait on Raft's applied index and not on
/// this value.
/// </summary>
public readonly record struct MetadataVersion(long Value) : IComparable<MetadataVersion>
{
    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(MetadataVersion left, MetadataVersion right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(MetadataVersion left, MetadataVersion right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(MetadataVersion left, MetadataVersion right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(MetadataVersion left, MetadataVersion right) => left.Value >= right.Value;

    /// <summary>Compares versions numerically.</summary>
    public int CompareTo(MetadataVersion other) => Value.CompareTo(other.Value);

    /// <summary>Formats the version as a decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
