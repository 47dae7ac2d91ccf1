using System.Globalization;

namespace Walrus;

/// <summary>
/// The version of the disk and peer formats, like Kafka's metadata version. Nodes use nothing newer than the active level, so a downgrade
/// is possible until the level is raised. See docs/internals/formats.
/// </summary>
public readonly record struct FormatLevel(int Value) : IComparable<FormatLevel>
{
    /// <summary>Level 0, introduced by commit 5ac2a0a. Nodes of that build do not advertise a level.</summary>
    public static FormatLevel First => default;

    /// <summary>Level 1, introduced by commit 20a7ae65.</summary>
    public static FormatLevel One => new(1);

    /// <summary>Version 2 of the on-disk and inter-node formats.</summary>
    public static FormatLevel Two => new(2);

    /// <summary>The highest supported level, and the default for new stores and clusters.</summary>
    public static FormatLevel Newest => Two;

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
