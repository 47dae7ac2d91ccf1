using System.Text.Json;
using Walrus.Cli.Backup;
using Walrus.Cli.Common;
using Walrus.Cli.Schemas;
using Walrus.Mirroring;
using Walrus.Protocol;

namespace Walrus.Cli.Mirror;

/// <summary>Copies the source's schemas with their IDs.</summary>
internal sealed class SchemaCopier(ForeignRegistry source, RetryingClient target)
{
    /// <summary>The target's own IDs start this far above the source's, so both sides can register without using one ID twice.</summary>
    private const int IdDistance = 1_000_000;

    private string? _copied;

    public async Task CopyAsync(CancellationToken cancellationToken)
    {
        var copy = await ReadAsync(cancellationToken);
        var state = JsonSerializer.Serialize(copy.Subjects, ProtocolJson.Default.SubjectListDocument);
        var subjects = copy.Subjects with { NextId = int.CreateSaturating((long)copy.Subjects.NextId + IdDistance) };
        foreach (var request in state == _copied ? [] : (copy with { Subjects = subjects }).Requests())
        {
            await target.RetryAsync(client => client.ImportSchemasAsync(request, cancellationToken), cancellationToken);
        }

        _copied = state;
    }

    /// <summary>Counts the versions that the target lacks, or has with another ID.</summary>
    public async Task<int> CountMissingAsync(CancellationToken cancellationToken)
    {
        var wanted = (await ReadAsync(cancellationToken)).Subjects;
        var present = await target.RetryAsync(client => client.ListSubjectsAsync(null, cancellationToken), cancellationToken);
        return VersionsOf(wanted).Except(VersionsOf(present)).Count();

        static IEnumerable<(string, int, int)> VersionsOf(SubjectListDocument list) =>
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
