using Walrus.Storage.Files;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// A disk on which something can happen right before a flush of a file: the moment at which everything is written and nothing is safe.
/// </summary>
internal sealed class FlushTap(IFileSystem disk) : FilesInFront(disk)
{
    private int _left = -1;
    private Action? _then;

    /// <summary>Before the flush after so many others, <paramref name="then"/>; a negative number calls it off.</summary>
    public void Before(int flushes, Action? then)
    {
        _left = flushes;
        _then = then;
    }

    /// <inheritdoc/>
    protected override void Flush(IFile file)
    {
        if (_left >= 0 && _left-- == 0)
        {
            _then?.Invoke();
        }

        file.Flush();
    }
}
