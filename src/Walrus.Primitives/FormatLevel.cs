using System.Globalization;

namespace Walrus;

/// <summary>
/// What a store and a cluster may hold: everything that builds of this level read. A build stores, proposes and sends nothing that is newer than the level that
/// is in force, so the build before it can come back until an operator raises the level. docs/formats lists what each level added.
/// </summary>
public readonly record struct FormatLevel(int Value) : IComparable<FormatLevel>
{
    /// <summary>The formats of commit 5ac2a0a, whose nodes do not tell their level.</summary>
    public static FormatLevel First => default;

    /// <summary>The formats of commit 20a7ae65.</summary>
    public static FormatLevel One => new(1);

    /// <summary>The formats that follow those of commit 20a7ae65.</summary>
    public static FormatLevel Two => new(2);

    /// <summary>The newest that this build knows. New stores and new clusters begin here.</summary>
    public static FormatLevel Newest => Two;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(FormatLevel left, FormatLevel right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(FormatLevel left, FormatLevel right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(FormatLevel left, FormatLevel right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(FormatLevel left, FormatLevel right) => left.Value >= right.Value;

    /// <summary>Older before newer.</summary>
    public int CompareTo(FormatLevel other) => Value.CompareTo(other.Value);

    /// <summary>The plain decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
