namespace Walrus.Node.Options;

/// <summary>A file with a secret in its first line.</summary>
internal static class SecretFile
{
    /// <summary>Reads it; what is wrong, for the message, or null.</summary>
    public static string? Read(string flag, string path, out string? secret)
    {
        secret = null;
        try
        {
            using StreamReader reader = new(path);
            secret = reader.ReadLine();
            return string.IsNullOrEmpty(secret) ? $"{flag}: {path} has nothing in its first line."
                : secret.AsSpan().ContainsAny('\0', '\uFFFD') ? $"{flag}: {path} is not UTF-8: save it as that."
                : null;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return $"{flag}: {fault.Message}";
        }
    }
}
