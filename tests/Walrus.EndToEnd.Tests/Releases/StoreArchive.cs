using System.Formats.Tar;
using System.IO.Compression;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>The stores of released builds: each a packed folder, and beside it as text what is to be asked and what was answered.</summary>
internal static class StoreArchive
{
    public static string Folder => RepositoryFile.PathOf("tests/Walrus.EndToEnd.Tests/Releases/Stores");

    /// <summary>Builds with stores, by the names of their folders.</summary>
    public static IEnumerable<string> Builds =>
        Directory.EnumerateDirectories(Folder).Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal);

    public static async Task PackAsync(string folder, string archive)
    {
        await using FileStream file = File.Create(archive);
        await using GZipStream zip = new(file, CompressionLevel.SmallestSize);
        await TarFile.CreateFromDirectoryAsync(folder, zip, includeBaseDirectory: false);
    }

    public static void Unpack(string archive, string folder)
    {
        using FileStream file = File.OpenRead(archive);
        using GZipStream zip = new(file, CompressionMode.Decompress);
        TarFile.ExtractToDirectory(zip, folder, overwriteFiles: true);
    }
}
