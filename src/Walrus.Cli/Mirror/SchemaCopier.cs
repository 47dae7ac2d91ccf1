using System.Text.Json;
using Walrus.Cli.Backup;
using Walrus.Cli.Common;
using Walrus.Cli.Schemas;
using Walrus.Client;
using Walrus.Mirroring;
using Walrus.Protocol;

namespace Walrus.Cli.Mirror;

/// <summary>Copies the source's schemas with their IDs.</summary>
internal sealed class SchemaCopier(ForeignRegistry source, RetryingClient target)
{
    /// <summary>The target's own IDs start this far above the source's, so both sides can register without using one ID twice.</summary>
    private const int IdDistance = 1_000_000;

    private const string ConflictFix = "permanently delete the target's own schema, or omit --schemas";

    private string? _copied;

    public async Task CopyAsync(CancellationToken cancellationToken)
    {
        var copy = await ReadAsync(cancellationToken);
        var state = JsonSerializer.Serialize(copy.Subjects, ProtocolJson.Default.SubjectListDocument);
        var subjects = copy.Subjects with { NextId = int.CreateSaturating((long)copy.Subjects.NextId + IdDistance) };
        foreach (var request in state == _copied ? [] : (copy with { Subjects = subjects }).Requests())
        {
            try
            {
                await target.RetryAsync(client => client.ImportSchemasAsync(request, cancellationToken), cancellationToken);
            }
            catch (ServerErrorException rejected) when (rejected.Code == ServerErrorCode.InvalidRequest)
            {
                throw new CliException(
                    ExitCode.Refused, $"cannot copy a schema ({rejected.Message}): in a conflict, {ConflictFix}", rejected);
            }
        }

        _copied = state;
    }

    /// <summary>Counts the versions that the target lacks.</summary>
    /// <exception cref="MirrorException">The target has a version with another ID.</exception>
    public async Task<int> CountMissingAsync(CancellationToken cancellationToken)
    {
        var wanted = (await ReadAsync(cancellationToken)).Subjects;
        var present = await target.RetryAsync(client => client.ListSubjectsAsync(null, cancellationToken), cancellationToken);
        var missing = VersionsOf(wanted).Except(VersionsOf(present)).ToList();
        var taken = VersionsOf(present).Select(static one => (one.Subject, one.Version)).ToHashSet();
        return missing.Find(one => taken.Contains((one.Subject, one.Version))) is ({ } name, var version, _)
            ? throw new MirrorException($"version {version} of subject {name} has another ID on the target: {ConflictFix}")
            : missing.Count;

        static IEnumerable<(string Subject, int Version, int Id)> VersionsOf(SubjectListDocument list) =>
            list.Subjects.SelectMany(static subject => subject.Versions, static (subject, one) => (subject.Subject, one.Version, one.Id));
    }

    private async Task<RegistryCopy> ReadAsync(CancellationToken cancellationToken)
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
