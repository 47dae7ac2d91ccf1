using Walrus.Cli.Common;

namespace Walrus.Cli.Import;

/// <summary>Reads and atomically replaces the state file.</summary>
internal sealed class ImportStateFile(string path)
{
    /// <summary>Maximum size of an import state file.</summary>
    public const int BytesMax = 64 * 1024;

    private const string Suffix = ".walrus-import";

    public string Path => path;

    /// <summary>Returns the default path of the import state file: the source file's path plus a suffix.</summary>
    public static string PathBeside(string source) => source + Suffix;

    /// <summary>Loads the state, or returns null if the file does not exist.</summary>
    public ImportState? Load()
    {
        byte[] bytes;
        try
        {
            using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read);
            if (stream.Length > BytesMax)
            {
                throw Unusable("the file is too long to be an import state file");
            }

            bytes = new byte[stream.Length];
            stream.ReadExactly(bytes);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new CliException(
                ExitCode.Refused, $"cannot read the state file {path}: {exception.Message.ReplaceLineEndings(" ")}", exception);
        }

        return ImportStateFormat.TryRead(bytes, out var state, out var reason) ? state : throw Unusable(reason);
    }

    /// <summary>Replaces the file atomically: after a crash, it has either the old or the new content.</summary>
    /// <exception cref="CliException">It cannot be written.</exception>
    public void Save(ImportState state)
    {
        var temporary = path + ".tmp";
        try
        {
            using (var stream = new FileStream(temporary, FileMode.Create, FileAccess.Write, FileShare.None))
            {
                stream.Write(ImportStateFormat.Write(state));
                DiskFlush.File(stream);
            }

            SharingRetry.Replace(temporary, path);
            DiskFlush.ParentOf(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new CliException(
                ExitCode.Refused,
                $"cannot write the state file {path}: {exception.Message.ReplaceLineEndings(" ")} (choose another path with --state-file)",
                exception);
        }
    }

    private CliException Unusable(string reason) => new(
        ExitCode.Refused,
        $"the state file {path} cannot be used: {reason}; check what the topic holds, then remove the file to import from the start");
}
