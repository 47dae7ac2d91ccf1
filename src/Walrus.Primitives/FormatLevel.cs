using System.Globalization;

namespace Walrus;

/// <summary>
/// The version of the on-disk and inter-node formats, like Kafka's <c>metadata.version</c>. Nodes use no format newer than the cluster's
/// active level, so they can be downgraded until that level is raised. See docs/internals/formats.
/// </summary>
public readonly record struct FormatLevel(int Value) : IComparable<FormatLevel>
{
    /// <summary>
    /// Version 0 of the on-disk and inter-node formats (release 0.1.0). Nodes of that release do not report their format level.
    /// </summary>
    public static FormatLevel First => default;

    /// <summary>Version 1 of the on-disk and inter-node formats, introduced by release 0.1.1267.</summary>
    public static FormatLevel One => new(1);

    /// <summary>Version 2 of the on-disk and inter-node formats, introduced by release 0.1.1536.</summary>
    public static FormatLevel Two => new(2);

    /// <summary>Version 3 of the on-disk and inter-node formats, introduced by release 0.1.1873.</summary>
    public static FormatLevel Three => new(3);

    /// <summary>Version 4 of the on-disk and inter-node formats, introduced by release 0.2.2070.</summary>
    public static FormatLevel Four => new(4);

    /// <summary>Version 5 of the on-disk and inter-node formats, introduced by release 0.3.2219.</summary>
    public static FormatLevel Five => new(5);

    /// <summary>Version 6 of the on-disk and inter-node formats.</summary>
    public static FormatLevel Six => new(6);

    /// <summary>The lowest level at which a cluster runs. An older cluster raises itself to it before it serves.</summary>
    public static FormatLevel Baseline => Five;

    /// <summary>The newest format version that this build supports. New data directories and clusters use it by default.</summary>
    public static FormatLevel Newest => Six;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(FormatLevel left, FormatLevel right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(FormatLevel left, FormatLevel right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(FormatLevel left, FormatLevel right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(FormatLevel left, FormatLevel right) => left.Value >= right.Value;

    /// <summary>Compares levels numerically.</summary>
    public int CompareTo(FormatLevel other) => Value.CompareTo(other.Value);

    /// <summary>Returns the value in decimal.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
