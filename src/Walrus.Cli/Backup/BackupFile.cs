namespace Walrus.Cli.Backup;

/// <summary>A file that is being written, for its owner only, and has its name when it is whole and on the disk.</summary>
internal sealed class BackupFile(string path, string temporary) : IAsyncDisposable
{
    private readonly FileStream _stream = Open(temporary);
    private bool _isCommitted;

    /// <summary>Bytes so far.</summary>
    public long Length => _stream.Position;

    /// <summary>Writes on.</summary>
    /// <exception cref="BackupException">The disk does not take it.</exception>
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

    /// <summary>Gives the file its name, or another one that it has found out meanwhile.</summary>
    /// <exception cref="BackupException">The disk does not take it.</exception>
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

    /// <summary>Removes what has no name yet.</summary>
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
                // What is in its buffer does not matter any more.
            }

            File.Delete(temporary);
        }
    }

    /// <summary>How to open a file that only its owner may read, and that no other process opens meanwhile.</summary>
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
