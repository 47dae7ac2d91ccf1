using System.Runtime.CompilerServices;
using Microsoft.Win32.SafeHandles;

namespace Walrus.ObjectStorage;

/// <summary>An object store in a directory, with one file per object. Only the owner can read the files.</summary>
/// <param name="directory">The directory. The first write creates it.</param>
public sealed class FolderObjectStore(string directory) : IObjectStore
{
    private const string PartSuffix = ".part";

    /// <summary>
    /// The maximum number of attempts to create a file. An attempt fails if another writer removes the file's empty directory meanwhile.
    /// </summary>
    private const int AttemptsMax = 5;

    private readonly string _root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));

    /// <inheritdoc/>
    public string Location => directory;

    /// <inheritdoc/>
    public async Task PutAsync(string key, IAsyncEnumerable<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        string path = PathOf(key);
        FileStream file = await RunAsync("write", key, () => Create(path + PartSuffix, FileMode.Create));
        try
        {
            await foreach (ReadOnlyMemory<byte> buffer in content.WithCancellation(cancellationToken))
            {
                await RunAsync("write", key, () => file.Write(buffer.Span));
            }

            await RunAsync("write", key, () =>
            {
                DiskFlush.File(file);
                file.Dispose();
                File.Move(path + PartSuffix, path, overwrite: true);
                FlushDirectories(path);
            });
        }
        catch
        {
            await file.DisposeAsync();
            await AbortAsync(new IncompleteUpload(key, ""), CancellationToken.None);
            throw;
        }
    }

    /// <inheritdoc/>
    public Task<bool> TryCreateAsync(string key, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        RunAsync("write", key, () =>
        {
            string path = PathOf(key);
            string temporary = $"{path}.{Path.GetRandomFileName()}{PartSuffix}";
            try
            {
                using (FileStream file = Create(temporary, FileMode.CreateNew))
                {
                    file.Write(content.Span);
                    DiskFlush.File(file);
                }

                File.Move(temporary, path, overwrite: false);
                FlushDirectories(path);
                return true;
            }
            catch (IOException) when (File.Exists(path) && File.Exists(temporary))
            {
                return false;
            }
            finally
            {
                File.Delete(temporary);
            }
        });

    /// <inheritdoc/>
    public Task<int?> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellationToken) =>
        RunAsync<int?>("read", key, () =>
        {
            using SafeFileHandle? file = TryOpen(key);
            int filled = 0;
            while (file is not null && RandomAccess.Read(file, buffer.Span[filled..], position + filled) is > 0 and var count)
            {
                filled += count;
            }

            return file is null ? null : filled;
        });

    /// <inheritdoc/>
    public Task<long?> GetLengthAsync(string key, CancellationToken cancellationToken) => RunAsync<long?>("read", key, () =>
    {
        using SafeFileHandle? file = TryOpen(key);
        return file is null ? null : RandomAccess.GetLength(file);
    });

    /// <inheritdoc/>
    public IAsyncEnumerable<ObjectInfo> ListAsync(string prefix, CancellationToken cancellationToken) =>
        ListFilesAsync(prefix, cancellationToken).Where(static file => !file.Key.EndsWith(PartSuffix, StringComparison.Ordinal));

    /// <inheritdoc/>
    public Task DeleteAsync(string key, CancellationToken cancellationToken) => RunAsync("delete", key, () => Delete(PathOf(key)));

    /// <inheritdoc/>
    public IAsyncEnumerable<IncompleteUpload> ListUploadsAsync(string prefix, CancellationToken cancellationToken) =>
        ListFilesAsync(prefix, cancellationToken)
            .Where(static file => file.Key.EndsWith(PartSuffix, StringComparison.Ordinal))
            .Select(static file => new IncompleteUpload(file.Key[..^PartSuffix.Length], ""));

    /// <inheritdoc/>
    public Task AbortAsync(IncompleteUpload upload, CancellationToken cancellationToken) =>
        DeleteAsync(upload.Key + PartSuffix, cancellationToken);

    /// <summary>Does nothing: the store keeps no file open.</summary>
    public void Dispose()
    {
    }

    /// <summary>Opens an exclusive, owner-only file, and creates its directories.</summary>
    internal static FileStream Create(string path, FileMode mode)
    {
        FileStreamOptions options = new() { Mode = mode, Access = FileAccess.Write, Share = FileShare.None, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        for (int attempt = 1; ; attempt++)
        {
            try
            {
                CreateDirectory(Path.GetDirectoryName(path)!);
                return new FileStream(path, options);
            }
            catch (DirectoryNotFoundException) when (attempt < AttemptsMax)
            {
                // A concurrent deletion removed the directory while it was empty. Retry.
            }
        }
    }

    /// <summary>Durably creates a directory and its missing parents, all owner-only.</summary>
    internal static void CreateDirectory(string path)
    {
        if (Directory.Exists(path))
        {
            return;
        }

        if (Path.GetDirectoryName(path) is { Length: > 0 } parent && !Path.Exists(parent))
        {
            CreateDirectory(parent);
        }

        if (OperatingSystem.IsWindows())
        {
            _ = Directory.CreateDirectory(path);
        }
        else
        {
            _ = Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }

        DiskFlush.ParentOf(path);
    }

    private async IAsyncEnumerable<ObjectInfo> ListFilesAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Stack<string> pending = new([prefix[..(prefix.LastIndexOf('/') + 1)]]);
        while (pending.TryPop(out string? folder))
        {
            cancellationToken.ThrowIfCancellationRequested();
            foreach (ObjectInfo entry in await RunAsync("list", folder, () => EntriesOf(folder, prefix)))
            {
                if (entry.Key.EndsWith('/'))
                {
                    pending.Push(entry.Key);
                }
                else
                {
                    yield return entry;
                }
            }
        }
    }

    /// <summary>Lists one directory. The keys of subdirectories end with a slash.</summary>
    private ObjectInfo[] EntriesOf(string folder, string prefix)
    {
        try
        {
            return
            [
                .. from entry in new DirectoryInfo(Path.Join(_root, folder)).EnumerateFileSystemInfos()
                   let key = folder + entry.Name
                   where key.StartsWith(prefix, StringComparison.Ordinal) && key != "lost+found" && entry.Exists
                   select entry is FileInfo file ? new ObjectInfo(key, file.Length) : new ObjectInfo(key + '/', 0),
            ];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    private SafeFileHandle? TryOpen(string key)
    {
        try
        {
            return File.OpenHandle(PathOf(key), share: FileShare.ReadWrite | FileShare.Delete);
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>
    /// Durably deletes a file, and then the parent directories that become empty. Keeps the root and its direct subdirectories.
    /// </summary>
    private void Delete(string path)
    {
        string folder = Path.GetDirectoryName(path)!;
        try
        {
            File.Delete(path);
            DiskFlush.ParentOf(path);
        }
        catch (DirectoryNotFoundException)
        {
            return;
        }

        try
        {
            for (; folder != _root && Path.GetDirectoryName(folder) is { } parent && parent != _root; folder = parent)
            {
                if (Directory.EnumerateFileSystemEntries(folder).Any())
                {
                    return;
                }

                Directory.Delete(folder);
            }
        }
        catch (IOException)
        {
            // Ignore the error: another writer removed the directory or created a file in it.
        }
    }

    private void FlushDirectories(string path)
    {
        for (string entry = path; entry != _root; entry = Path.GetDirectoryName(entry)!)
        {
            DiskFlush.ParentOf(entry);
        }
    }

    private string PathOf(string key) =>
        key.Split('/').Any(static part => part is "" or "." or ".." || part.AsSpan().ContainsAny('\\', ':'))
        ? throw new ArgumentException($"'{key}' is not a valid object key.", nameof(key))
        : Path.GetFullPath(Path.Join(_root, key));

    private async Task RunAsync(string verb, string key, Action work) => await RunAsync(verb, key, () =>
    {
        work();
        return true;
    });

    /// <summary>Runs blocking I/O on another thread, so that a slow network mount does not block the caller.</summary>
    private async Task<T> RunAsync<T>(string verb, string key, Func<T> work)
    {
        try
        {
            return await Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, TaskScheduler.Default);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw ObjectStoreException.Of(verb, this, key, failure);
        }
    }
}
