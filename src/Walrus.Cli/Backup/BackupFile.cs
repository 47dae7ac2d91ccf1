namespace Walrus.Cli.Backup;

/// <summary>An owner-only temporary file that is renamed after it is complete and flushed.</summary>
internal sealed class BackupFile(string path, string temporary) : IAsyncDisposable
{
    private readonly FileStream _stream = Open(temporary);
    private bool _isCommitted;

    public long Length => _stream.Position;

    public async Task WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        try
        {
            await _stream.WriteAsync(bytes, cancellationToken);
        }
        catch (IOException exception)
        {
            throw BackupFolder.Unwritable(path, exception);
        }
    }

    /// <summary>Flushes the file and renames it to its final path, or to <paramref name="name"/> if given.</summary>
    public void Commit(string? name = null)
    {
        try
        {
            _stream.Flush(flushToDisk: true);
            _stream.Dispose();
            File.Move(temporary, name ?? path, overwrite: true);
            _isCommitted = true;
        }
        catch (IOException exception)
        {
            throw BackupFolder.Unwritable(path, exception);
        }
    }

    /// <summary>Deletes the temporary file unless it was committed.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_isCommitted)
        {
            try
            {
                await _stream.DisposeAsync();
            }
            catch (IOException)
            {
                // The file is being discarded.
            }

            File.Delete(temporary);
        }
    }

    /// <summary>Options for an exclusive, owner-only file.</summary>
    public static FileStreamOptions OwnersOnly(FileMode mode)
    {
        var options = new FileStreamOptions { Mode = mode, Access = FileAccess.Write, Share = FileShare.None, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return options;
    }

    private static FileStream Open(string path)
    {
        try
        {
            return new FileStream(path, OwnersOnly(FileMode.Create));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw BackupFolder.Unwritable(path, exception);
        }
    }
}
