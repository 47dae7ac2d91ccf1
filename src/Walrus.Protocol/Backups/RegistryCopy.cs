using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>The whole content of a schema registry. Backups store it, so fields may be added but never change meaning.</summary>
/// <param name="Subjects">The subjects, versions and settings.</param>
/// <param name="Schemas">The schemas of all versions, by ID.</param>
internal sealed record RegistryCopy(SubjectListDocument Subjects, IReadOnlyDictionary<int, SchemaDocument> Schemas)
{
    /// <summary>
    /// True if the registry was never used. The backup can then also be restored into a cluster without a schema registry.
    /// </summary>
    [JsonIgnore]
    public bool IsUnused => Subjects is { NextId: 1, Subjects.Count: 0 } && Subjects.Defaults == new SchemaSettingsDocument();
}
