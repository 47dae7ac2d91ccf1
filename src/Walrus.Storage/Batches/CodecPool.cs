using System.Collections.Concurrent;
using Walrus.Storage.Inspection;

namespace Walrus.Storage.Batches;

/// <summary>
/// What codecs work with, kept for reuse, at most <see cref="Limits.CodecContextsKept"/> of them: each is some hundred kilobytes. One caller at a time has it.
/// After <see cref="Dispose"/> the pool still gives and takes: what comes back is let go.
/// </summary>
internal sealed class CodecPool<T>(Func<T> make) : IDisposable
    where T : IDisposable
{
    private readonly ConcurrentQueue<T> _kept = new();
    private volatile bool _isDisposed;

    /// <summary>One that is kept, or a new one.</summary>
    public T Take() => _kept.TryDequeue(out T? kept) ? kept : make();

    /// <summary>Gives back what <see cref="Take"/> gave.</summary>
    public void Return(T used)
    {
        _kept.Enqueue(used);
        Trim();
    }

    /// <summary>Lets go of what is kept.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        Trim();
    }

    private void Trim()
    {
        while (_kept.Count > (_isDisposed ? 0 : Limits.CodecContextsKept) && _kept.TryDequeue(out T? kept))
        {
            kept.Dispose();
        }
    }
}
