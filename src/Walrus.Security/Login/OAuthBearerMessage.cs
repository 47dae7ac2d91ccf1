using System.Text;

namespace Walrus.Security;

/// <summary>Encodes and parses the SASL OAUTHBEARER client message (RFC 7628): <c>n,,^Aauth=Bearer TOKEN^A^A</c>.</summary>
public static class OAuthBearerMessage
{
    /// <summary>The SASL mechanism name.</summary>
    public const string Mechanism = "OAUTHBEARER";

    private const char Separator = '\u0001';
    private const string Authorization = "auth=";
    private const string Scheme = "Bearer ";

    /// <summary>Encodes the client message for a token.</summary>
    public static byte[] Write(string token) =>
        Encoding.UTF8.GetBytes($"n,,{Separator}{Authorization}{Scheme}{token}{Separator}{Separator}");

    /// <summary>Extracts the token from a client message. Returns null if there is none.</summary>
    public static string? Read(ReadOnlySpan<byte> message)
    {
        string? field = (ScramText.Read(message) ?? "").Split(Separator)
            .FirstOrDefault(static field => field.StartsWith(Authorization, StringComparison.Ordinal));
        return field is null ? null : OfHeader(field[Authorization.Length..]);
    }

    /// <summary>Extracts the bearer token from an HTTP Authorization header. Returns null for other schemes.</summary>
    public static string? OfHeader(string header)
    {
        ArgumentNullException.ThrowIfNull(header);
        return header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) && header[Scheme.Length..].Trim() is { Length: > 0 } token
            ? token
            : null;
    }
}
