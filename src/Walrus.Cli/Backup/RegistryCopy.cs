using System.Text.Json.Serialization;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Backup;

/// <summary>The whole content of a schema registry. Backups store it, so fields may be added but never change meaning.</summary>
/// <param name="Subjects">The subjects, versions and settings.</param>
/// <param name="Schemas">The schemas of all versions, by ID.</param>
internal sealed record RegistryCopy(SubjectListDocument Subjects, IReadOnlyDictionary<int, SchemaDocument> Schemas)
{
    /// <summary>Whether there is nothing to restore. Such a backup also restores into a cluster without a registry.</summary>
    [JsonIgnore]
    public bool IsUnused => Subjects is { NextId: 1, Subjects.Count: 0 } && Subjects.Defaults == new SchemaSettingsDocument();

    /// <summary>Copies the cluster's registry. <paramref name="client"/> must be allowed to describe all subjects.</summary>
    public static async Task<RegistryCopy> ReadAsync(WalrusClient client, CancellationToken cancellationToken)
    {
        var schemas = new Dictionary<int, SchemaDocument>();
        while (true)
        {
            var subjects = await client.ListSubjectsAsync(cancellationToken: cancellationToken);
            int[] ids =
                [.. subjects.Subjects.SelectMany(static subject => subject.Versions).Select(static version => version.Id).Distinct()];
            foreach (var id in ids.Where(id => !schemas.ContainsKey(id)))
            {
                if (await client.GetSchemaAsync(new SchemaRequest(id), cancellationToken) is { } schema)
                {
                    schemas[id] = schema;
                }
            }

            // Otherwise a schema was deleted after the listing.
            if (ids.All(schemas.ContainsKey))
            {
                return new RegistryCopy(subjects, ids.ToDictionary(static id => id, id => schemas[id]));
            }
        }
    }

    /// <summary>
    /// Returns the requests that add this content to a cluster. Each is idempotent, so an interrupted import can be repeated.
    /// </summary>
    public IEnumerable<AdminRequest> Requests()
    {
        // First, so that a concurrent registration cannot take one of the IDs.
        yield return new ImportSchemaSettingsRequest(new(), NextId: Subjects.NextId);
        var remaining = Subjects.Subjects
            .SelectMany(
                subject => subject.Versions.Select(version => new ImportSchemaRequest(subject.Subject, version, Schemas[version.Id])))
            .ToList();
        while (remaining.Count > 0)
        {
            var pending = remaining.Select(static one => (one.Subject, one.Version.Version)).ToHashSet();
            var isBlocked = remaining.ToLookup(one => one.Schema.References.Any(to => pending.Contains((to.Subject, to.Version))));

            // If references form a cycle, the broker reports the first one.
            foreach (var request in isBlocked.Contains(false) ? isBlocked[false] : remaining)
            {
                yield return request;
            }

            remaining = isBlocked.Contains(false) ? [.. isBlocked[true]] : [];
        }

        foreach (var subject in Subjects.Subjects.Where(static subject => subject.Settings != new SchemaSettingsDocument()))
        {
            yield return new ImportSchemaSettingsRequest(subject.Settings, subject.Subject);
        }

        yield return new ImportSchemaSettingsRequest(Subjects.Defaults);
    }
}
