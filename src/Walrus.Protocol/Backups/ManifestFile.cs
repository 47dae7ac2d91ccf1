using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Walrus.Protocol;

/// <summary>Encodes a manifest as JSON, a line break and a checksum (docs/internals/formats/backup.md).</summary>
internal static class ManifestFile
{
    /// <summary>The maximum size of a manifest file. It is enough for about ten million consumer offsets or segment files.</summary>
    public const int BytesMax = 1024 * 1024 * 1024;

    private const int ChecksumChars = 9; // The line break and eight digits.

    public static byte[] Encode(BackupManifest manifest)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(manifest, BackupJson.Default.BackupManifest);
        return [.. json, .. ChecksumOf(json)];
    }

    /// <summary>
    /// Decodes a manifest. Returns null if the file cannot be used. <paramref name="problem"/> is then a phrase to print after the file's
    /// name, such as "is corrupt".
    /// </summary>
    public static BackupManifest? TryDecode(ReadOnlySpan<byte> bytes, out string problem)
    {
        ReadOnlySpan<byte> json = bytes[..Math.Max(0, bytes.Length - ChecksumChars)];
        if (!bytes[json.Length..].SequenceEqual(ChecksumOf(json)))
        {
            problem = "is corrupt: it does not match its checksum";
            return null;
        }

        try
        {
            problem = "was written by a newer version: use that version's walrus-cli";
            return JsonSerializer.Deserialize(
                json, BackupJson.Default.BackupManifest) is { Version: BackupManifest.CurrentVersion } manifest
                ? manifest
                : null;
        }
        catch (JsonException exception)
        {
            problem = $"cannot be read: {exception.Message.ReplaceLineEndings(" ")}";
            return null;
        }
    }

    private static byte[] ChecksumOf(ReadOnlySpan<byte> json) =>
        Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"\n{Crc32C.Compute(json):x8}"));
}
