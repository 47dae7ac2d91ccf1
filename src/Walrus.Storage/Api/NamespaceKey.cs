using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Walrus.Storage;

/// <summary>
/// Maps a tenant key to its own store directory. Different keys never share a directory, even on case-insensitive file systems.
/// </summary>
internal static class NamespaceKey
{
    /// <summary>
    /// The longest key that can be used unchanged as a directory name. Well below the 255-byte name limit of file systems.
    /// </summary>
    private const int PlainCharsMax = 64;

    /// <summary>Length of the readable prefix of a hashed directory name.</summary>
    private const int ReadableCharsMax = 32;

    /// <summary>128 bits of SHA-256, so that colliding keys cannot be constructed. A CRC would be easy to forge.</summary>
    private const int ChecksumBytes = 16;

    /// <summary>
    /// Separates the readable prefix of a directory name from its hash. Not allowed in unhashed names, so they cannot collide with hashed
    /// names.
    /// </summary>
    private const char Separator = '~';

    /// <summary>
    /// Returns the store directory for <paramref name="key"/> without creating it. A null or empty key maps to <paramref name="root"/>. A
    /// key of up to 64 characters from <c>a-z 0-9 . _ -</c> that is a safe file name is used unchanged. Other keys become a sanitized
    /// prefix plus a hash. The mapping is the same on every OS.
    /// </summary>
    public static string Directory(string root, string? key)
    {
        ArgumentException.ThrowIfNullOrEmpty(root);
        return string.IsNullOrEmpty(key) ? root : Path.Combine(root, IsPlain(key) ? key : Altered(key));
    }

    private static bool IsPlain(string key) =>
        key.Length <= PlainCharsMax
        && key.All(IsPlain)
        && key[0] is not ('.' or '-') // Such a name would be hidden, be "..", or look like a command-line option.
        && key[^1] != '.' // Windows strips a trailing dot.
        && !IsDeviceName(key);

    private static bool IsPlain(char c) => c is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '.' or '_' or '-';

    /// <summary>
    /// True if Windows reserves the name for a device, with or without an extension ("Naming Files, Paths, and Namespaces", Microsoft
    /// Learn).
    /// </summary>
    private static bool IsDeviceName(string key)
    {
        string stem = key.Split('.', 2)[0];
        return stem is "con" or "prn" or "aux" or "nul"
            || (stem.Length == 4 && stem[..3] is "com" or "lpt" && char.IsAsciiDigit(stem[3]));
    }

    /// <summary>
    /// Builds a directory name from a sanitized prefix of the key and a hash of the whole key. Keys with upper-case letters also get such a
    /// name, because macOS and Windows ignore case.
    /// </summary>
    private static string Altered(string key)
    {
        StringBuilder name = new();
        foreach (char c in key.AsSpan(0, Math.Min(key.Length, ReadableCharsMax)))
        {
            char lower = char.ToLowerInvariant(c);
            bool harmless = IsPlain(lower) && lower != '.' && (lower != '-' || name.Length > 0); // "nul.x" is a device too.
            name.Append(harmless ? lower : '_');
        }

        // Hash the raw UTF-16 code units. Converting to UTF-8 would map all unpaired surrogates to the same character.
        byte[] checksum = SHA256.HashData(MemoryMarshal.AsBytes(key.AsSpan()));
        return name.Append(Separator).Append(Convert.ToHexStringLower(checksum.AsSpan(0, ChecksumBytes))).ToString();
    }
}
