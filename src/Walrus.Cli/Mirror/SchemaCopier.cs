using System.Text.Json;
using Walrus.Backup;
using Walrus.Cli.Common;
using Walrus.Cli.Schemas;
using Walrus.Client;
using Walrus.Mirroring;
using Walrus.Mirroring.Clients;
using Walrus.Protocol;

namespace Walrus.Cli.Mirror;

/// <summary>Copies the source's schemas with their IDs.</summary>
internal sealed class SchemaCopier(ForeignRegistry source, RetryingClient target, Action<IReadOnlyList<string>> warn)
{
    /// <summary>The target's own IDs start this far above the source's, so both sides can register without using one ID twice.</summary>
    private const int IdDistance = 1_000_000;

    private const string ConflictFix = "permanently delete the target's own schema, or omit --schemas";

    private string? _copied;
    private ForeignSchemas? _last;

    public async Task CopyAsync(CancellationToken cancellationToken)
    {
        var (copy, skipped) = await ReadAsync(cancellationToken);
        var state = JsonSerializer.Serialize(copy.Subjects, ProtocolJson.Default.SubjectListDocument) + string.Concat(skipped);
        var subjects = copy.Subjects with { NextId = int.CreateSaturating((long)copy.Subjects.NextId + IdDistance) };
        try
        {
            if (state != _copied)
            {
                _last = await new ForeignSchemas(copy with { Subjects = subjects }, skipped).ImportAsync(
                    request => target.RetryAsync(client => client.ImportSchemasAsync(request, cancellationToken), cancellationToken));
            }
        }
        catch (ServerErrorException rejected) when (rejected.Code == ServerErrorCode.InvalidRequest)
        {
            throw new CliException(ExitCode.Refused, $"cannot copy a schema ({rejected.Message}): in a conflict, {ConflictFix}", rejected);
        }

        _copied = state;
        warn([.. _last!.Skipped.Select(static subject => $"{subject}")]);
    }

    /// <summary>Names the skipped subjects. One is a loss if its name or a sampled record shows that one of the topics uses it.</summary>
    public IEnumerable<Difference> FindLeftBehind(string[] topics, SchemaIdSample sample) =>
        from subject in _last?.Skipped ?? []
        let user = Array.Find(topics, topic => IsUsedBy(subject, topic, sample.Of(topic), _last!.Copy))
        select user is null
            ? Difference.Note($"{subject}")
            : Difference.Loss($"{subject}. Topic {user} uses it: register its schemas on the target, or leave the topic out");

    /// <summary>Counts the versions that the target lacks.</summary>
    /// <exception cref="MirrorException">The target has a version with another ID.</exception>
    public async Task<int> CountMissingAsync(CancellationToken cancellationToken)
    {
        _last = await ReadAsync(cancellationToken);
        var wanted = _last.Copy.Subjects;
        var present = await target.RetryAsync(client => client.ListSubjectsAsync(null, cancellationToken), cancellationToken);
        var missing = VersionsOf(wanted).Except(VersionsOf(present)).ToList();
        var taken = VersionsOf(present).Select(static one => (one.Subject, one.Version)).ToHashSet();
        return missing.Find(one => taken.Contains((one.Subject, one.Version))) is ({ } name, var version, _)
            ? throw new MirrorException($"version {version} of subject {name} has another ID on the target: {ConflictFix}")
            : missing.Count;

        static IEnumerable<(string Subject, int Version, int Id)> VersionsOf(SubjectListDocument list) =>
            list.Subjects.SelectMany(static subject => subject.Versions, static (subject, one) => (subject.Subject, one.Version, one.Id));
    }

    /// <summary>A subject is named TOPIC-key, TOPIC-value, TOPIC-RECORD or RECORD.</summary>
    private static bool IsUsedBy(SkippedSubject subject, string topic, int[] ids, RegistryCopy copy)
    {
        var name = subject.Name.StartsWith(":.", StringComparison.Ordinal) ? subject.Name.Split(':', 3)[^1] : subject.Name;
        var isNamed = name.StartsWith($"{topic}-", StringComparison.Ordinal) && !name[(topic.Length + 1)..].Contains('-');
        var unknown = ids.Where(id => !copy.Schemas.ContainsKey(id)).ToArray();

        // A topic whose subject exists in the default context too reads that one, unless its records show otherwise.
        var hasTwin = name != subject.Name && unknown is [] && copy.Subjects.Subjects.Any(other => other.Subject == name);
        return (isNamed && !hasTwin) || unknown.Intersect(subject.Ids).Any();
    }

    private async Task<ForeignSchemas> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await source.ReadAsync(cancellationToken);
        }
        catch (CliException failure)
        {
            throw new MirrorException(failure.Message, failure);
        }
    }
}
