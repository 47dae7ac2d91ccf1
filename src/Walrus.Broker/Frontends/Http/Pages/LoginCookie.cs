using System.Buffers.Text;
using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Walrus.Broker.Frontends.Http.Pages;

/// <summary>
/// What a browser keeps of a login: the user, until when, and a signature by what the cluster stores of the password. So any node knows it, also after a start,
/// and it ends with the password. Pure.
/// </summary>
internal static class LoginCookie
{
    private static readonly byte[] Purpose = "walrus console"u8.ToArray();

    /// <summary>The cookie's value.</summary>
    public static string Write(string user, DateTimeOffset until, ImmutableArray<byte> key)
    {
        string claim = $"{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(user))}.{until.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture)}";
        return $"{claim}.{Sign(claim, key)}";
    }

    /// <summary>Whose login it is; null when it is over, or was not made with the user's key of now.</summary>
    public static (string User, DateTimeOffset Expires)? Read(string? cookie, DateTimeOffset now, Func<string, ImmutableArray<byte>?> keyOf)
    {
        if (cookie?.Split('.') is not [var name, var end, var signature] || !Base64Url.IsValid(name) || !long.TryParse(end, NumberStyles.None, CultureInfo.InvariantCulture, out long seconds) || seconds <= now.ToUnixTimeSeconds())
        {
            return null;
        }

        string user = Encoding.UTF8.GetString(Base64Url.DecodeFromChars(name));
        return keyOf(user) is { } key
            && CryptographicOperations.FixedTimeEquals(
                Encoding.ASCII.GetBytes(signature), Encoding.ASCII.GetBytes(Sign($"{name}.{end}", key)))
            ? (user, DateTimeOffset.FromUnixTimeSeconds(seconds))
            : null;
    }

    private static string Sign(string claim, ImmutableArray<byte> key) => Base64Url.EncodeToString(HMACSHA256.HashData(HMACSHA256.HashData(key.AsSpan(), Purpose), Encoding.ASCII.GetBytes(claim)));
}
