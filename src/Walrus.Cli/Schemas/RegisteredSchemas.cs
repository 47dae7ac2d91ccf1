using System.Globalization;
using System.Text;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Schemas;

namespace Walrus.Cli.Schemas;

/// <summary>Fetches schemas from the broker with their references, and parses them.</summary>
internal sealed class RegisteredSchemas(CommandSession session)
{
    private readonly SchemaCache<SchemaRequest> _parsed = new();

    /// <summary>The texts of registered schemas, which the size of the registry bounds.</summary>
    private readonly Dictionary<SchemaRequest, SchemaSource> _sources = [];

    private readonly Dictionary<int, string[]> _subjects = [];

    /// <summary>Splits <c>SUBJECT[:VERSION]</c>.</summary>
    public static (string Subject, int? Version) Split(string text) => text.LastIndexOf(':') is > 0 and var colon
        && int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var version) && version > 0
            ? (text[..colon], version)
            : (text, null);

    /// <summary>Returns the schema ID of a subject's version, or of its latest one.</summary>
    /// <exception cref="CliException">There is no such version.</exception>
    public async Task<int> FindIdAsync(string subject, long? version, CancellationToken cancellationToken) =>
        (await session.Client.ListSubjectsAsync(subject, cancellationToken)).Subjects.SelectMany(static one => one.Versions)
            .LastOrDefault(one => version is null ? !one.Deleted : one.Version == version)?.Id
        ?? throw new CliException(ExitCode.Refused, $"unknown subject '{GroupTables.Printable(subject)}' or version: see `schemas list`");

    public async ValueTask<(Schema? Schema, string? Problem)> ParseAsync(SchemaRequest request, CancellationToken cancellationToken)
    {
        if (_parsed.Find(request) is { } known)
        {
            return known;
        }

        try
        {
            return await FindAsync(request, depth: 0, cancellationToken) is { } source
                ? _parsed.Add(request, source)
                : _parsed.AddProblem(request, "the schema is not registered");
        }
        catch (ServerErrorException denied) when (denied.Code == ServerErrorCode.AccessDenied)
        {
            return _parsed.AddProblem(request, denied.Message);
        }
    }

    /// <summary>Returns the subjects of a schema that <see cref="ParseAsync"/> has fetched, and none for any other ID.</summary>
    public async ValueTask<string[]> FindSubjectsAsync(int id, CancellationToken cancellationToken)
    {
        if (!_subjects.ContainsKey(id) && _sources.ContainsKey(new SchemaRequest(id)))
        {
            var all = await session.Client.ListSubjectsAsync(subject: null, cancellationToken);
            _subjects[id] = [.. all.Subjects.Where(one => one.Versions.Any(version => version.Id == id)).Select(static one => one.Subject)];
        }

        return _subjects.GetValueOrDefault(id, []);
    }

    private async Task<SchemaSource?> FindAsync(SchemaRequest request, int depth, CancellationToken cancellationToken)
    {
        if (_sources.TryGetValue(request, out var known)
            || await session.Client.GetSchemaAsync(request, cancellationToken) is not { } found)
        {
            return known;
        }

        // Stop following references beyond the depth limit. The parser then rejects the schema.
        var references = new List<KeyValuePair<string, SchemaSource>>();
        foreach (var reference in depth > SchemaLimits.DepthMax ? [] : found.References)
        {
            if (await FindAsync(new SchemaRequest(reference.Id), depth + 1, cancellationToken) is { } referenced)
            {
                references.Add(new(reference.Name, referenced));
            }
        }

        return _sources[request] =
            new(Enum.Parse<SchemaType>(found.Type, ignoreCase: true), Encoding.UTF8.GetString(found.Text.Span), references);
    }
}
