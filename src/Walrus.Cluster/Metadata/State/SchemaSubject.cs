using System.Collections.Immutable;
using System.Text;

namespace Walrus.Cluster;

/// <summary>The versions that a new version of a subject must be compatible with. The values are stored.</summary>
public enum CompatibilityLevel
{
    /// <summary>No check.</summary>
    None = 1,

    /// <summary>The new version can read data of the latest one.</summary>
    Backward = 2,

    /// <summary>The new version can read data of all versions.</summary>
    BackwardTransitive = 3,

    /// <summary>The latest version can read data of the new one.</summary>
    Forward = 4,

    /// <summary>All versions can read data of the new one.</summary>
    ForwardTransitive = 5,

    /// <summary>Both <see cref="Backward"/> and <see cref="Forward"/>.</summary>
    Full = 6,

    /// <summary>Both <see cref="BackwardTransitive"/> and <see cref="ForwardTransitive"/>.</summary>
    FullTransitive = 7,
}

/// <summary>The changes that a subject accepts. The values are stored.</summary>
public enum SchemaMode
{
    /// <summary>All changes.</summary>
    Readwrite = 1,

    /// <summary>No changes.</summary>
    Readonly = 2,

    /// <summary>No changes. As the default, it also overrides the modes of subjects.</summary>
    ReadonlyOverride = 3,

    /// <summary>Registrations that bring their ID.</summary>
    Import = 4,
}

/// <summary>The settings of a subject, or their defaults. Null means not set.</summary>
public readonly record struct SchemaSettings(CompatibilityLevel? Level, SchemaMode? Mode, bool? Normalizes);

/// <summary>The schema of a version. A soft-deleted version is hidden from lists, and its schema stays readable by ID.</summary>
public readonly record struct SchemaVersion(int Id, bool IsDeleted);

/// <summary>A subject: its settings, and its versions by number.</summary>
public sealed record SchemaSubject(SchemaSettings Settings, ImmutableSortedDictionary<int, SchemaVersion> Versions)
{
    /// <summary>A subject that does not exist.</summary>
    public static SchemaSubject Empty { get; } = new(default, ImmutableSortedDictionary<int, SchemaVersion>.Empty);

    /// <summary>Whether a subject or a reference can have this name.</summary>
    public static bool IsValidName(string name) =>
        name.Length > 0 && Encoding.UTF8.GetByteCount(name) <= Limits.SubjectBytesMax && !name.Any(char.IsControl);

    /// <summary>Returns the version numbers in ascending order.</summary>
    public IEnumerable<int> Numbers(bool includesDeleted) =>
        Versions.Where(item => includesDeleted || !item.Value.IsDeleted).Select(static item => item.Key);
}
