using Walrus.Cli.Common;
using Walrus.Cli.Terminal;

namespace Walrus.Cli.Export;

/// <summary>
/// An output file that is written under a temporary name, flushed, and then renamed. A device or a pipe is written directly, because the
/// rename would replace it with a regular file.
/// </summary>
internal sealed class ExportFile : IAsyncDisposable
{
    private readonly string _path;
    private readonly string? _temporary;
    private readonly FileStream _stream;
    private bool _isCommitted;

    private ExportFile(string path, string? temporary, FileStream stream)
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
        if (Directory.Exists(path))
        {
            throw new CliException(ExitCode.Usage, $"cannot write {path}: it is a directory");
        }

        try
        {
            if (TryOpenDevice(path) is { } device)
            {
                return new ExportFile(path, temporary: null, device);
            }

            // A link, such as /dev/stdout, must not be replaced either.
            path = new FileInfo(path) is { LinkTarget: not null } link ? link.ResolveLinkTarget(returnFinalTarget: true)!.FullName : path;
            var temporary = path + ".walrus-export.tmp";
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
        if (_temporary is null)
        {
            return;
        }

        DiskFlush.File(_stream);
        await _stream.DisposeAsync();
        SharingRetry.Replace(_temporary, _path);
        _isCommitted = true;
        DiskFlush.ParentOf(_path);
    }

    /// <summary>Deletes the temporary file unless it was committed.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stream.DisposeAsync();
        if (!_isCommitted && _temporary is not null)
        {
            File.Delete(_temporary);
        }
    }

    /// <summary>Returns null for a regular or missing file. .NET reports no file type, but only a regular file can be truncated.</summary>
    private static FileStream? TryOpenDevice(string path)
    {
        FileStream? stream = null;
        try
        {
            stream = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
            if (!stream.CanSeek)
            {
                return stream;
            }

            if (stream.Length == 0)
            {
                stream.SetLength(0);
            }

            stream.Dispose();
            return null;
        }
        catch (IOException) when (stream is not null)
        {
            return stream;
        }
        catch (Exception exception) when (exception is FileNotFoundException or UnauthorizedAccessException)
        {
            return null; // A read-only file can still be replaced.
        }
    }
}
