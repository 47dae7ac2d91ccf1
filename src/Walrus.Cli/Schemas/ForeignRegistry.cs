using System.CommandLine;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Cli.Schemas;

/// <summary>Reads another schema registry through Confluent's REST API.</summary>
internal sealed class ForeignRegistry : IDisposable
{
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(30);

    private readonly HttpClient _http;
    private readonly TimeProvider _time;
    private Dictionary<(string Subject, int Version), FetchedVersion> _versions = [];

    /// <summary>
    /// Creates the client. <paramref name="login"/> is <c>USER:PASSWORD</c>. If it is null, the credentials in the URL are used.
    /// </summary>
    public ForeignRegistry(Uri url, string? login, TimeProvider time)
    {
        _time = time;
        var address = new UriBuilder(url) { UserName = "", Password = "", Path = url.AbsolutePath.TrimEnd('/') + "/" }.Uri;
        _http = new HttpClient { BaseAddress = address, MaxResponseContentBufferSize = SchemaLimits.RegistryBytesMax };
        if ((login ?? Uri.UnescapeDataString(url.UserInfo)) is { Length: > 0 } pair)
        {
            _http.DefaultRequestHeaders.Authorization =
                new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(pair)));
        }
    }

    public static Option<string?> LoginOption() => new("--source-login-file")
    {
        Description = "File with USER:PASSWORD for the other registry (default: no login)",
        HelpName = "FILE",
    };

    public static async Task<ForeignRegistry> OpenAsync(
        CommandSession session, string url, string? loginFile, CancellationToken cancellationToken) =>
        Uri.TryCreate(url, UriKind.Absolute, out var address) && address.Scheme is "http" or "https"
            ? new ForeignRegistry(address, await ReadLoginAsync(session, loginFile, cancellationToken), session.Time)
            : throw new CliException(ExitCode.Usage, "URL must begin with http:// or https://");

    /// <summary>
    /// Reads the default context: all versions, including soft-deleted ones, and the compatibility levels. Modes are not copied. A version
    /// is fetched only once.
    /// </summary>
    /// <exception cref="CliException">The registry is unreachable.</exception>
    public async Task<ForeignSchemas> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            var (subjects, skipped) = (new List<SubjectDocument>(), new List<SkippedSubject>());
            foreach (var listed in (await RequireAsync("subjects?deleted=true", cancellationToken)).EnumerateArray())
            {
                // Each context numbers its schemas from 1.
                if (listed.GetString()! is var name && name.StartsWith(":.", StringComparison.Ordinal))
                {
                    skipped.Add(new SkippedSubject(name, "it is in another context, and Walrus has only the default one", []));
                }
                else if (await ReadSubjectAsync(name, cancellationToken) is { } subject)
                {
                    subjects.Add(subject);
                }
            }

            var current = subjects.SelectMany(static subject => subject.Versions, static (subject, one) => (subject.Subject, one.Version));
            _versions = current.ToDictionary(static key => key, key => _versions[key]);
            var schemas = _versions.Values.DistinctBy(static one => one.Id).ToDictionary(static one => one.Id, static one => one.Schema);
            var defaults = SettingsOf(await FindAsync("config", cancellationToken));
            var all = new RegistryCopy(new SubjectListDocument(schemas.Keys.DefaultIfEmpty().Max() + 1, defaults, subjects), schemas);
            return new ForeignSchemas(all, skipped).Without(subject =>
                subject.Versions.FirstOrDefault(one => _versions[(subject.Subject, one.Version)].HasRules) is { } ruled
                    ? $"its version {ruled.Version} has rules, which Walrus does not support"
                    : null);
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            throw Failed("it does not respond like a schema registry; check the URL");
        }
        catch (Exception failure) when (
            failure is HttpRequestException or TaskCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw Failed(failure is HttpRequestException ? failure.GetBaseException().Message : failure.Message);
        }
    }

    public void Dispose() => _http.Dispose();

    private static async Task<string?> ReadLoginAsync(CommandSession session, string? path, CancellationToken cancellationToken)
    {
        try
        {
            var login = path is null ? null : (await File.ReadAllTextAsync(path, cancellationToken)).TrimEnd('\r', '\n');
            if (login is not null && PasswordText.FindWarning(login, path!) is { } warning)
            {
                session.Warn(warning);
            }

            return login;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliException(ExitCode.Usage, $"--source-login-file: {failure.Message}", failure);
        }
    }

    private static JsonElement? Optional(JsonElement? parent, string name) =>
        parent is { } known && known.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;

    private static SchemaSettingsDocument SettingsOf(JsonElement? config) =>
        new(Optional(config, "compatibilityLevel")?.GetString(), Normalize: Optional(config, "normalize")?.GetBoolean());

    private static FetchedVersion VersionOf(JsonElement found) => new(
        found.GetProperty("id").GetInt32(),
        new SchemaDocument(
            Optional(found, "schemaType")?.GetString() ?? "AVRO",
            Encoding.UTF8.GetBytes(found.GetProperty("schema").GetString() ?? ""),
            [
                .. Optional(found, "references")?.EnumerateArray().Select(static one => new SchemaReferenceDocument(
                    one.GetProperty("name").GetString()!, one.GetProperty("subject").GetString()!,
                    one.GetProperty("version").GetInt32())) ?? [],
            ],
            Optional(found, "guid")?.GetGuid()),
        Optional(found, "ruleSet")?.EnumerateObject()
            .Any(static one => one.Value.ValueKind == JsonValueKind.Array && one.Value.GetArrayLength() > 0) == true);

    /// <summary>Returns null if the subject was deleted after it was listed.</summary>
    private async Task<SubjectDocument?> ReadSubjectAsync(string name, CancellationToken cancellationToken)
    {
        var escaped = Uri.EscapeDataString(name);
        var all = await FindAsync($"subjects/{escaped}/versions?deleted=true", cancellationToken);
        var live = (await FindAsync($"subjects/{escaped}/versions", cancellationToken))?.EnumerateArray()
            .Select(static one => one.GetInt32()).ToHashSet();
        var versions = new List<SubjectVersionDocument>();
        foreach (var number in all?.EnumerateArray().Select(static one => one.GetInt32()) ?? [])
        {
            if (!_versions.TryGetValue((name, number), out var version))
            {
                var found = await RequireAsync($"subjects/{escaped}/versions/{number}?deleted=true", cancellationToken);
                _versions[(name, number)] = version = VersionOf(found);
            }

            versions.Add(new SubjectVersionDocument(number, version.Id, Deleted: live?.Contains(number) != true));
        }

        return all is null ? null : new(name, SettingsOf(await FindAsync($"config/{escaped}", cancellationToken)), versions);
    }

    private async Task<JsonElement> RequireAsync(string path, CancellationToken cancellationToken) =>
        await FindAsync(path, cancellationToken) ?? throw Failed($"GET /{path} returned 404; check the URL, or run the import again");

    private async Task<JsonElement?> FindAsync(string path, CancellationToken cancellationToken)
    {
        using var response = await GetAsync(path, cancellationToken);
        return response.StatusCode switch
        {
            HttpStatusCode.OK => JsonElement.Parse(await response.Content.ReadAsByteArrayAsync(cancellationToken)),
            HttpStatusCode.NotFound => null,
            HttpStatusCode.Unauthorized => throw Failed("it requires a login; put USER:PASSWORD into a file, and pass --source-login-file"),
            var status => throw Failed($"GET /{path} returned {(int)status}"),
        };
    }

    /// <summary>Backs off while the registry limits the request rate, or a proxy reports it as unavailable.</summary>
    private async Task<HttpResponseMessage> GetAsync(string path, CancellationToken cancellationToken)
    {
        var (began, backoff) = (_time.GetTimestamp(), new Backoff(TimeSpan.FromMilliseconds(200), PauseMax, static () => 0));
        while (true)
        {
            var response = await _http.GetAsync(new Uri(path, UriKind.Relative), cancellationToken);
            if ((int)response.StatusCode is not (429 or 502 or 503 or 504) || _time.GetElapsedTime(began) > RetryTimeout)
            {
                return response;
            }

            var (own, asked) = (backoff.Next(), response.Headers.RetryAfter?.Delta ?? TimeSpan.Zero);
            response.Dispose();
            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(asked.Ticks, own.Ticks, PauseMax.Ticks)), _time, cancellationToken);
        }
    }

    private CliException Failed(string reason) => new(ExitCode.Refused, $"cannot read the registry at {_http.BaseAddress}: {reason}");

    private sealed record FetchedVersion(int Id, SchemaDocument Schema, bool HasRules);
}
