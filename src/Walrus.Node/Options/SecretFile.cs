namespace Walrus.Node.Options;

/// <summary>Reads a secret from the first line of a file.</summary>
internal static class SecretFile
{
    /// <summary>Reads the secret. Returns an error message, or null on success.</summary>
    public static string? Read(string flag, string path, out string? secret)
    {
        secret = null;
        try
        {
            using StreamReader reader = new(path);
            secret = reader.ReadLine();
            return string.IsNullOrEmpty(secret) ? $"{flag}: {path} has an empty first line."
                : secret.AsSpan().ContainsAny('\0', '\uFFFD') ? $"{flag}: {path} is not UTF-8; save the file with that encoding."
                : null;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return $"{flag}: {fault.Message}";
        }
    }
}
