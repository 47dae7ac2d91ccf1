using System.Text;

namespace Walrus.Security;

/// <summary>Helpers for SCRAM messages (RFC 5802), which are comma-separated lists of <c>letter=value</c> attributes.</summary>
internal static class ScramText
{
    /// <summary>The GS2 header of a client that does not use channel binding.</summary>
    public const string NoBinding = "n,,";

    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    public static byte[] Bytes(string text) => Strict.GetBytes(text);

    /// <summary>Decodes a message. Returns null if it is too long or not valid UTF-8.</summary>
    public static string? Read(ReadOnlySpan<byte> message)
    {
        if (message.Length > FrameLimits.LoginBytesMax)
        {
            return null;
        }

        try
        {
            return Strict.GetString(message);
        }
        catch (DecoderFallbackException)
        {
            return null;
        }
    }

    /// <summary>
    /// Returns the value of the attribute at <paramref name="index"/>, or null if that attribute is missing, empty or not named
    /// <paramref name="letter"/>.
    /// </summary>
    public static string? Value(string[] attributes, int index, char letter) =>
        index < attributes.Length && attributes[index].Length > 2 && attributes[index][0] == letter && attributes[index][1] == '='
            ? attributes[index][2..]
            : null;

    public static byte[]? Base64(string? text)
    {
        byte[] bytes = new byte[text?.Length ?? 0];
        return text is not null && Convert.TryFromBase64String(text, bytes, out int length) ? bytes[..length] : null;
    }

    /// <summary>Escapes commas and equals signs in a user name.</summary>
    public static string Escape(string name) =>
        name.Replace("=", "=3D", StringComparison.Ordinal).Replace(",", "=2C", StringComparison.Ordinal);

    /// <summary>Unescapes a user name. Returns null for an invalid escape sequence.</summary>
    public static string? Unescape(string name)
    {
        string plain = name.Replace("=2C", ",", StringComparison.Ordinal).Replace("=3D", "\0", StringComparison.Ordinal);
        return plain.Contains('=', StringComparison.Ordinal) || name.Contains('\0', StringComparison.Ordinal)
            ? null
            : plain.Replace('\0', '=');
    }
}
