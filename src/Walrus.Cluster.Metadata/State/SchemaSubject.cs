using System.Collections.Immutable;
using System.Text;

namespace Walrus.Cluster.Metadata;

/// <summary>The schema versions that a subject's new version must be compatible with. The numeric values are persisted.</summary>
public enum CompatibilityLevel
{
    /// <summary>No check.</summary>
    None = 1,

    /// <summary>The new schema can read data written with the latest version.</summary>
    Backward = 2,

    /// <summary>The new schema can read data written with any earlier version.</summary>
    BackwardTransitive = 3,

    /// <summary>The latest version can read data written with the new schema.</summary>
    Forward = 4,

    /// <summary>All earlier versions can read data written with the new schema.</summary>
    ForwardTransitive = 5,

    /// <summary>Both <see cref="Backward"/> and <see cref="Forward"/>.</summary>
    Full = 6,

    /// <summary>Both <see cref="BackwardTransitive"/> and <see cref="ForwardTransitive"/>.</summary>
    FullTransitive = 7,
}

/// <summary>The changes that a schema registry subject accepts. The numeric values are persisted.</summary>
public enum SchemaMode
{
    /// <summary>The subject accepts changes.</summary>
    Readwrite = 1,

    /// <summary>The subject rejects changes.</summary>
    Readonly = 2,

    /// <summary>The subject rejects changes. If set as the registry's default, it also overrides each subject's own mode.</summary>
    ReadonlyOverride = 3,

    /// <summary>The subject accepts only registrations that specify their schema ID.</summary>
    Import = 4,
}

/// <summary>The settings of one subject, or the registry's defaults. A null property is not set.</summary>
public readonly record struct SchemaSettings(CompatibilityLevel? Level, SchemaMode? Mode, bool? Normalizes);

/// <summary>
/// One version of a subject, with the ID of its schema. A soft-deleted version is hidden from lists, but its schema stays readable by ID.
/// </summary>
public readonly record struct SchemaVersion(int Id, bool IsDeleted);

/// <summary>A subject: its settings, and its versions by number.</summary>
public sealed record SchemaSubject(SchemaSettings Settings, ImmutableSortedDictionary<int, SchemaVersion> Versions)
{
    /// <summary>A subject without settings or versions, which represents one that does not exist.</summary>
    public static SchemaSubject Empty { get; } = new(default, ImmutableSortedDictionary<int, SchemaVersion>.Empty);

    /// <summary>True if the text is a valid name for a subject or a schema reference.</summary>
    public static bool IsValidName(string name) =>
        name.Length > 0 && Encoding.UTF8.GetByteCount(name) <= SchemaLimits.SubjectBytesMax && !name.Any(char.IsControl);

    /// <summary>Returns the version numbers in ascending order.</summary>
    public IEnumerable<int> Numbers(bool includesDeleted) =>
        Versions.Where(item => includesDeleted || !item.Value.IsDeleted).Select(static item => item.Key);
}
