using Walrus.Cli.Common;
using Walrus.Cli.Terminal;

namespace Walrus.Cli.Export;

/// <summary>An output file that is written under a temporary name, flushed, and then renamed.</summary>
internal sealed class ExportFile : IAsyncDisposable
{
    private readonly string _path;
    private readonly string _temporary;
    private readonly FileStream _stream;
    private bool _isCommitted;

    private ExportFile(string path, string temporary, FileStream stream)
    {
        _path = path;
        _temporary = temporary;
        _stream = stream;
        Output = new ByteOutput(stream);
    }

    public ByteOutput Output { get; }

    /// <summary>Creates the temporary file.</summary>
    public static ExportFile Create(string path)
    {
        var temporary = path + ".walrus-export.tmp";
        if (Directory.Exists(path))
        {
            throw new CliException(ExitCode.Usage, $"cannot write {path}: it is a directory");
        }

        try
        {
            return new ExportFile(
                path, temporary, new FileStream(temporary, FileMode.Create, FileAccess.Write, FileShare.Read, bufferSize: 0));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Usage, $"cannot write {path}: {exception.Message.ReplaceLineEndings(" ")}", exception);
        }
    }

    /// <summary>Flushes the file and renames it to its final path.</summary>
    public async Task CommitAsync()
    {
        DiskFlush.File(_stream);
        await _stream.DisposeAsync();
        SharingRetry.Replace(_temporary, _path);
        _isCommitted = true;
        DiskFlush.ParentOf(_path);
    }

    /// <summary>Deletes the temporary file unless it was committed.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_isCommitted)
        {
            await _stream.DisposeAsync();
            File.Delete(_temporary);
        }
    }
}
