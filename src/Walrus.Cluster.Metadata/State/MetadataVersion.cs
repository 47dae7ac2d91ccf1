using System.Globalization;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// The Raft index of the last applied metadata command, or 0. To wait for a Raft index, use Raft's applied index instead: not every Raft
/// entry is a command, so this value may never reach it.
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
