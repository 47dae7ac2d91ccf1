using Walrus.Storage.Files;

namespace Walrus.Simulation.Cluster;

/// <summary>A disk that runs an action just before a file is flushed, when the data is written but not yet durable.</summary>
internal sealed class FlushTap(IFileSystem disk) : FilesInFront(disk)
{
    private int _left = -1;
    private Action? _then;

    /// <summary>Runs <paramref name="then"/> before the flush that follows this many others. A negative count cancels it.</summary>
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
