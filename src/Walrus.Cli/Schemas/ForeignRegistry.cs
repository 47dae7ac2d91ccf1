using System.CommandLine;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Walrus.Cli.Backup;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Cli.Schemas;

/// <summary>Reads another schema registry through Confluent's REST API.</summary>
internal sealed class ForeignRegistry : IDisposable
{
    private readonly HttpClient _http;
    private readonly Dictionary<int, SchemaDocument> _schemas = [];

    /// <summary>
    /// Creates the client. <paramref name="login"/> is <c>USER:PASSWORD</c>. If it is null, the credentials in the URL are used.
    /// </summary>
    public ForeignRegistry(Uri url, string? login)
    {
        var address = new UriBuilder(url) { UserName = "", Password = "", Path = url.AbsolutePath.TrimEnd('/') + "/" }.Uri;
        _http = new HttpClient { BaseAddress = address, MaxResponseContentBufferSize = Limits.SchemaRegistryBytesMax };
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
            ? new ForeignRegistry(address, await ReadLoginAsync(session, loginFile, cancellationToken))
            : throw new CliException(ExitCode.Usage, "URL must begin with http:// or https://");

    /// <summary>Reads all versions, including soft-deleted ones, and the compatibility levels. Modes are not copied.</summary>
    /// <exception cref="CliException">The registry is unreachable, or uses a feature that cannot be imported.</exception>
    public async Task<RegistryCopy> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            var subjects = new List<SubjectDocument>();
            foreach (var name in (await RequireAsync("subjects?deleted=true", cancellationToken)).EnumerateArray())
            {
                subjects.Add(await ReadSubjectAsync(name.GetString()!, cancellationToken));
            }

            var defaults = SettingsOf(await FindAsync("config", cancellationToken));
            return new RegistryCopy(new SubjectListDocument(_schemas.Keys.DefaultIfEmpty().Max() + 1, defaults, subjects), _schemas);
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            throw Failed("it does not respond like a schema registry; check the URL");
        }
        catch (Exception failure) when (
            failure is HttpRequestException or TaskCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw Failed(failure.Message);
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

    private async Task<SubjectDocument> ReadSubjectAsync(string name, CancellationToken cancellationToken)
    {
        var escaped = Uri.EscapeDataString(name);
        var live = (await FindAsync($"subjects/{escaped}/versions", cancellationToken))?.EnumerateArray()
            .Select(static one => one.GetInt32()).ToHashSet();
        var versions = new List<SubjectVersionDocument>();
        foreach (var number in (await RequireAsync($"subjects/{escaped}/versions?deleted=true", cancellationToken)).EnumerateArray())
        {
            var found = await RequireAsync($"subjects/{escaped}/versions/{number.GetInt32()}?deleted=true", cancellationToken);
            if (Optional(found, "ruleSet") is { } rules
                && rules.EnumerateObject().Any(static one => one.Value.ValueKind == JsonValueKind.Array && one.Value.GetArrayLength() > 0))
            {
                throw Failed($"version {number} of subject '{name}' has rules, which Walrus does not support");
            }

            var id = found.GetProperty("id").GetInt32();
            versions.Add(new SubjectVersionDocument(number.GetInt32(), id, Deleted: live?.Contains(number.GetInt32()) != true));
            _ = _schemas.TryAdd(id, new SchemaDocument(
                Optional(found, "schemaType")?.GetString() ?? "AVRO",
                Encoding.UTF8.GetBytes(found.GetProperty("schema").GetString() ?? ""),
                [
                    .. Optional(found, "references")?.EnumerateArray().Select(static one => new SchemaReferenceDocument(
                        one.GetProperty("name").GetString()!, one.GetProperty("subject").GetString()!,
                        one.GetProperty("version").GetInt32())) ?? [],
                ],
                Optional(found, "guid")?.GetGuid()));
        }

        return new SubjectDocument(name, SettingsOf(await FindAsync($"config/{escaped}", cancellationToken)), versions);
    }

    private async Task<JsonElement> RequireAsync(string path, CancellationToken cancellationToken) =>
        await FindAsync(path, cancellationToken) ?? throw Failed($"GET /{path} returned 404; check the URL, or run the import again");

    private async Task<JsonElement?> FindAsync(string path, CancellationToken cancellationToken)
    {
        using var response = await _http.GetAsync(new Uri(path, UriKind.Relative), cancellationToken);
        return response.StatusCode switch
        {
            HttpStatusCode.OK => JsonElement.Parse(await response.Content.ReadAsByteArrayAsync(cancellationToken)),
            HttpStatusCode.NotFound => null,
            HttpStatusCode.Unauthorized => throw Failed("it requires a login; put USER:PASSWORD into a file, and pass --source-login-file"),
            var status => throw Failed($"GET /{path} returned {(int)status}"),
        };
    }

    private CliException Failed(string reason) => new(ExitCode.Refused, $"cannot read the registry at {_http.BaseAddress}: {reason}");
}
