using System.Formats.Tar;
using System.IO.Compression;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>The stores of released builds: each a packed folder, and beside it as text what is to be asked and what was answered.</summary>
internal static class StoreArchive
{
    public static string Folder => RepositoryFile.PathOf("tests/Walrus.EndToEnd.Tests/Releases/Stores");

    /// <summary>
    /// The folders with stores. <c>VERSION+VERSION</c> has those of the first release after the second has run them until a Raft snapshot.
    /// </summary>
    public static IEnumerable<string> Builds =>
        Directory.EnumerateDirectories(Folder).Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal);

    /// <summary>The release that has written the folder's stores first.</summary>
    public static string AuthorOf(string build) => build.Split('+')[0];

    /// <summary>The folders that have this archive.</summary>
    public static TheoryData<string> BuildsWith(string archive) =>
        [.. Builds.Where(build => File.Exists(Path.Combine(Folder, build, archive)))];

    /// <summary>The releases that have written this archive, with its backup and its bucket.</summary>
    public static TheoryData<string> AuthorsOf(string archive) =>
        [.. Builds.Where(build => build == AuthorOf(build) && File.Exists(Path.Combine(Folder, build, archive)))];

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
