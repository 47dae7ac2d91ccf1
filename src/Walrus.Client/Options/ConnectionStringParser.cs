using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;

namespace Walrus.Client;

/// <summary>
/// Parses a connection string: <c>walrus://user:secret@node1:8080,node2:8080?tls=true&amp;ca=ca.crt</c>. Only the servers are required.
/// </summary>
internal static class ConnectionStringParser
{
    private const string Scheme = "walrus://";

    /// <summary>Parses a connection string. On failure, returns false and sets <paramref name="error"/> to a user-facing message.</summary>
    public static bool TryRead(
        string? text,
        ClientSecurity before,
        out IReadOnlyList<ServerAddress> servers,
        out ClientSecurity security,
        [NotNullWhen(false)] out string? error)
    {
        security = before;
        string rest = text ?? "";
        bool hasScheme = rest.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase);
        rest = hasScheme ? rest[Scheme.Length..] : rest;
        int query = hasScheme ? rest.IndexOf('?', StringComparison.Ordinal) : -1;
        string settings = query < 0 ? "" : rest[(query + 1)..];
        rest = query < 0 ? rest : rest[..query];
        int login = hasScheme ? rest.LastIndexOf('@') : -1;
        if (login >= 0)
        {
            string[] parts = rest[..login].Split(':', 2);
            security = security with
            {
                User = Uri.UnescapeDataString(parts[0]),
                Password = parts.Length > 1 ? Uri.UnescapeDataString(parts[1]) : null,
            };
            rest = rest[(login + 1)..];
        }

        return ServerAddress.TryParseList(hasScheme ? rest.TrimEnd('/') : rest, out servers, out error)
            && TryReadSettings(settings, ref security, out error);
    }

    private static bool TryReadSettings(string settings, ref ClientSecurity security, [NotNullWhen(false)] out string? error)
    {
        Dictionary<string, string> files = new(StringComparer.OrdinalIgnoreCase);
        foreach (string setting in settings.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            string[] parts = setting.Split('=', 2);
            string value = parts.Length > 1 ? Uri.UnescapeDataString(parts[1]) : "";
            switch (parts[0].ToLowerInvariant())
            {
                case "tls" when bool.TryParse(value, out bool isOn):
                    security = security with { UseTls = isOn };
                    break;
                case "ca" or "cert" or "key" when value.Length > 0:
                    files[parts[0]] = value;
                    break;
                default:
                    error = $"'{setting}' is not a valid setting: use tls=true, ca=FILE, cert=FILE or key=FILE.";
                    return false;
            }
        }

        try
        {
            security = files.Count == 0
                ? security
                : security.WithFiles(files.GetValueOrDefault("ca"), files.GetValueOrDefault("cert"), files.GetValueOrDefault("key"));
            error = null;
            return true;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or CryptographicException)
        {
            error = fault.Message;
            return false;
        }
    }
}
