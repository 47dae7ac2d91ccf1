using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>Restores the schemas that single topics need. Without them, a record's schema ID is unknown or names another schema.</summary>
internal static class TopicSchemas
{
    /// <summary>Imports the subjects of <paramref name="topics"/>, with their IDs.</summary>
    /// <exception cref="BackupException">The target rejects a schema, usually because its ID is in use.</exception>
    public static async Task RestoreAsync(
        RetryingClient target, RegistryCopy saved, IEnumerable<BackupTopic> topics, CancellationToken cancellationToken)
    {
        var needed = FindSubjects(saved, topics);
        if (needed.Count == 0)
        {
            return;
        }

        try
        {
            var present = await target.RetryAsync(client => client.ListSubjectsAsync(null, cancellationToken), cancellationToken);
            foreach (var request in Plan(saved, needed, present))
            {
                await target.RetryAsync(client => client.ImportSchemasAsync(request, cancellationToken), cancellationToken);
            }
        }
        catch (ServerErrorException rejected) when (!rejected.IsTransient)
        {
            throw new BackupException(
                $"cannot restore the schemas of the topics: {rejected.Message}; restore into another cluster, or pass --without-schemas "
                    + "if no consumer decodes the records; no topic was changed",
                rejected);
        }
    }

    /// <summary>Returns the subjects that are named after the topics, and those that they refer to.</summary>
    private static HashSet<string> FindSubjects(RegistryCopy saved, IEnumerable<BackupTopic> topics)
    {
        var subjects = saved.Subjects.Subjects.ToDictionary(static subject => subject.Subject, StringComparer.Ordinal);
        Queue<string> pending = new(topics.SelectMany(static topic => new[] { $"{topic.Saved.Name}-key", $"{topic.Saved.Name}-value" }));
        HashSet<string> found = new(StringComparer.Ordinal);
        while (pending.TryDequeue(out var name))
        {
            if (subjects.TryGetValue(name, out var subject) && found.Add(name))
            {
                foreach (var reference in subject.Versions.SelectMany(version => saved.Schemas[version.Id].References))
                {
                    pending.Enqueue(reference.Subject);
                }
            }
        }

        return found;
    }

    /// <summary>An existing subject keeps its live versions. Missing ones are added as soft-deleted, and still decode.</summary>
    private static IEnumerable<ImportSchemaRequest> Plan(RegistryCopy saved, HashSet<string> needed, SubjectListDocument present)
    {
        var existing = present.Subjects.ToDictionary(static subject => subject.Subject, StringComparer.Ordinal);
        foreach (var request in saved.Requests().OfType<ImportSchemaRequest>().Where(request => needed.Contains(request.Subject)))
        {
            var version = request.Version;
            if (existing.GetValueOrDefault(request.Subject)?.Versions is [_, ..] versions)
            {
                version = version with { Deleted = !versions.Any(one => one.Version == request.Version.Version && !one.Deleted) };
            }

            yield return request with { Version = version };
        }
    }
}
