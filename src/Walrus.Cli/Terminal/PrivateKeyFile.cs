namespace Walrus.Cli.Terminal;

/// <summary>Decides whether a <c>--key</c> argument is the path of a TLS private key or the key of a record.</summary>
internal static class PrivateKeyFile
{
    private const int BytesMax = 1024 * 1024;

    /// <summary>Whether <paramref name="path"/> names a readable PEM file that contains a private key.</summary>
    public static bool Exists(string path)
    {
        try
        {
            return File.Exists(path)
                && (File.ResolveLinkTarget(Path.GetFullPath(path), true) ?? new FileInfo(path)) is FileInfo { Length: > 0 and <= BytesMax }
                && File.ReadAllText(path).Contains("PRIVATE KEY-----", StringComparison.Ordinal);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
