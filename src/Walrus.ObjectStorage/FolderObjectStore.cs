using System.Buffers;
using System.Runtime.CompilerServices;
using Microsoft.Win32.SafeHandles;
using Walrus.ObjectStorage.Files;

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

    /// <summary>How long a failed upload waits for the deletion of its file. The deletion then continues in the background.</summary>
    private static readonly TimeSpan DiscardTimeout = TimeSpan.FromSeconds(2);

    private readonly BlockingCalls _calls = new();
    private readonly string _root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));

    /// <inheritdoc/>
    public string Location => directory;

    /// <inheritdoc/>
    public async Task PutAsync(string key, IAsyncEnumerable<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        string path = PathOf(key);
        Task<FileStream> creation = StartAsync("write", key, () => Create(path + PartSuffix, FileMode.Create), cancellationToken);
        Task lastCall = creation;
        try
        {
            FileStream file = await creation.WaitAsync(cancellationToken);
            await foreach (ReadOnlyMemory<byte> buffer in content.WithCancellation(cancellationToken))
            {
                lastCall = StartAsync("write", key, () => file.Write(buffer.Span), cancellationToken);
                await lastCall.WaitAsync(cancellationToken);
            }

            lastCall = StartAsync("write", key, () => Publish(file, path, cancellationToken), cancellationToken);
            await lastCall.WaitAsync(cancellationToken);
        }
        catch
        {
            using CancellationTokenSource timeout = new(DiscardTimeout);
            await DiscardAsync(key, creation, lastCall).WaitAsync(timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    /// <inheritdoc/>
    public Task<bool> TryCreateAsync(string key, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        byte[] copy = content.ToArray(); // The call can outlive a cancellation.
        return RunAsync("write", key, () => TryCreate(PathOf(key), copy), cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<int?> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        // The call can outlive a cancellation, so it must not write to the caller's buffer.
        if (await RunAsync("read", key, () => ReadPooled(key, position, buffer.Length), cancellationToken) is not var (bytes, length))
        {
            return null;
        }

        bytes.AsSpan(0, length).CopyTo(buffer.Span);
        ArrayPool<byte>.Shared.Return(bytes);
        return length;
    }

    /// <inheritdoc/>
    public Task<long?> GetLengthAsync(string key, CancellationToken cancellationToken) =>
        RunAsync("read", key, () => GetLength(key), cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<ObjectInfo> ListAsync(string prefix, CancellationToken cancellationToken) =>
        ListFilesAsync(prefix, cancellationToken).Where(static file => !file.Key.EndsWith(PartSuffix, StringComparison.Ordinal));

    /// <inheritdoc/>
    public Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        StartAsync("delete", key, () => Delete(PathOf(key)), cancellationToken).WaitAsync(cancellationToken);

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
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                CreateDirectory(Path.GetDirectoryName(path)!);
                return SharingRetry.Open(() => OwnerOnly.OpenWrite(path, mode, FileShare.None));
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

        OwnerOnly.CreateDirectory(path);
        DiskFlush.ParentOf(path);
    }

    private void Publish(FileStream file, string path, CancellationToken cancellationToken)
    {
        DiskFlush.File(file);
        cancellationToken.ThrowIfCancellationRequested();
        file.Dispose();
        SharingRetry.Replace(path + PartSuffix, path);
        FlushDirectories(path);
    }

    /// <summary>Closes and deletes the file of a failed upload, once the upload's last call has returned.</summary>
    private async Task DiscardAsync(string key, Task<FileStream> creation, Task lastCall)
    {
        await lastCall.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (creation.IsCompletedSuccessfully)
        {
            FileStream file = await creation;
            await StartAsync("delete", key, file.Dispose, CancellationToken.None);
            await AbortAsync(new IncompleteUpload(key, ""), CancellationToken.None);
        }
    }

    private bool TryCreate(string path, byte[] content)
    {
        string temporary = $"{path}.{Path.GetRandomFileName()}{PartSuffix}";
        try
        {
            using (FileStream file = Create(temporary, FileMode.CreateNew))
            {
                file.Write(content);
                DiskFlush.File(file);
            }

            SharingRetry.Change(() => File.Move(temporary, path, overwrite: false));
            FlushDirectories(path);
            return true;
        }
        catch (IOException) when (File.Exists(path) && File.Exists(temporary))
        {
            return false;
        }
        finally
        {
            SharingRetry.Change(() => File.Delete(temporary));
        }
    }

    /// <summary>Reads into an array of the shared pool. Returns null if the object does not exist.</summary>
    private (byte[] Bytes, int Length)? ReadPooled(string key, long position, int lengthMax)
    {
        using SafeFileHandle? file = TryOpen(key);
        if (file is null)
        {
            return null;
        }

        byte[] bytes = ArrayPool<byte>.Shared.Rent(lengthMax);
        int filled = 0;
        while (RandomAccess.Read(file, bytes.AsSpan(filled..lengthMax), position + filled) is > 0 and var count)
        {
            filled += count;
        }

        return (bytes, filled);
    }

    private long? GetLength(string key)
    {
        using SafeFileHandle? file = TryOpen(key);
        return file is null ? null : RandomAccess.GetLength(file);
    }

    private async IAsyncEnumerable<ObjectInfo> ListFilesAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Stack<string> pending = new([prefix[..(prefix.LastIndexOf('/') + 1)]]);
        while (pending.TryPop(out string? folder))
        {
            foreach (ObjectInfo entry in await RunAsync("list", folder, () => EntriesOf(folder, prefix), cancellationToken))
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
            return SharingRetry.Open(() => File.OpenHandle(PathOf(key), share: FileShare.ReadWrite | FileShare.Delete));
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
            SharingRetry.Change(() => File.Delete(path));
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

    /// <summary>Runs a blocking call. A cancellation ends the wait, and leaves a call that has started running.</summary>
    private Task<T> RunAsync<T>(string verb, string key, Func<T> call, CancellationToken cancellationToken) =>
        StartAsync(verb, key, call, cancellationToken).WaitAsync(cancellationToken);

    private async Task StartAsync(string verb, string key, Action call, CancellationToken cancellationToken)
    {
        await StartAsync(verb, key, Call, cancellationToken);

        bool Call()
        {
            call();
            return true;
        }
    }

    /// <inheritdoc cref="BlockingCalls.RunAsync"/>
    private async Task<T> StartAsync<T>(string verb, string key, Func<T> call, CancellationToken cancellationToken)
    {
        try
        {
            return await _calls.RunAsync(call, cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw ObjectStoreException.Of(verb, this, key, failure);
        }
    }
}
