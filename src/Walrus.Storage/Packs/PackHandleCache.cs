using Walrus.Storage.Files;

namespace Walrus.Storage.Packs;

/// <summary>An LRU cache of pack file handles. Handles in use may exceed <see cref="OpenPackFilesMax"/>. Thread-safe.</summary>
internal sealed class PackHandleCache(IFileSystem files) : IDisposable
{
    /// <summary>Maximum open pack file handles.</summary>
    public const int OpenPackFilesMax = 256;

    private readonly Lock _gate = new();
    private readonly LinkedList<Handle> _open = [];
    private volatile bool _isDisposed;

    /// <summary>Returns a handle that opens the file on demand and reopens it after eviction.</summary>
    /// <exception cref="StorageException">It cannot be opened.</exception>
    public IReadOnlyFile Of(string path)
    {
        using IFile file = Open(path);
        return new Handle(this, path, file.Length);
    }

    /// <summary>
    /// Closes idle files now, and the others when their reads end. Later reads throw <see cref="ObjectDisposedException"/>.
    /// </summary>
    public void Dispose()
    {
        _isDisposed = true;
        Close(keep: 0);
    }

    private void Close(int keep)
    {
        lock (_gate)
        {
            for (LinkedListNode<Handle>? node = _open.Last; node is not null && _open.Count > keep;)
            {
                Handle oldest = node.Value;
                node = node.Previous;
                oldest.CloseIfIdle();
            }
        }
    }

    private IFile Open(string path)
    {
        try
        {
            return files.Open(path, FileOpening.ExistingReadOnly);
        }
        catch (FileAccessException fault) when (fault.IsTransient)
        {
            // The process may be out of file descriptors. Close idle handles and retry.
            Close(keep: 0);
            return files.Open(path, FileOpening.ExistingReadOnly);
        }
    }

    /// <summary>A cached file handle. The file is opened and closed under the cache lock, and read outside it.</summary>
    private sealed class Handle(PackHandleCache owner, string path, long length) : IReadOnlyFile
    {
        private IFile? _file;
        private int _readers;
        private bool _isDisposed;
        private LinkedListNode<Handle>? _node;

        public string Path => path;

        public long Length => length;

        private bool IsDisposed => _isDisposed || owner._isDisposed;

        public int Read(long position, Span<byte> into)
        {
            IFile file = Rent(opens: true) ?? throw new ObjectDisposedException(path);
            try
            {
                return file.Read(position, into);
            }
            finally
            {
                Return();
            }
        }

        public bool IsCached(long position)
        {
            if (Rent(opens: false) is not { } file)
            {
                return true;
            }

            try
            {
                return file.IsCached(position);
            }
            finally
            {
                Return();
            }
        }

        public void WillNeed(long position, long bytes)
        {
            if (Rent(opens: false) is { } file)
            {
                try
                {
                    file.WillNeed(position, bytes);
                }
                finally
                {
                    Return();
                }
            }
        }

        /// <summary>Lets running reads finish. Later reads throw <see cref="ObjectDisposedException"/>.</summary>
        public void Dispose()
        {
            lock (owner._gate)
            {
                _isDisposed = true;
                CloseIfIdle();
            }
        }

        /// <summary>Closes the file unless a read is using it. Requires the cache lock.</summary>
        public void CloseIfIdle()
        {
            if (_readers == 0 && _file is { } idle)
            {
                owner._open.Remove(_node!);
                _file = null;
                idle.Dispose();
            }
        }

        /// <summary>
        /// Pins the file until <see cref="Return"/>. Returns null if disposed, or if closed and <paramref name="opens"/> is false.
        /// </summary>
        private IFile? Rent(bool opens)
        {
            lock (owner._gate)
            {
                if (IsDisposed || (_file is null && !opens))
                {
                    return null;
                }

                _file ??= owner.Open(path);
                _node ??= new LinkedListNode<Handle>(this);
                _node.List?.Remove(_node);
                owner._open.AddFirst(_node);
                _readers++;
                owner.Close(OpenPackFilesMax);
                return _file;
            }
        }

        private void Return()
        {
            lock (owner._gate)
            {
                _readers--;
                if (IsDisposed)
                {
                    CloseIfIdle();
                }
            }
        }
    }
}
