namespace Walrus.Storage.Journal;

/// <summary>A partition log that is told after each journal fsync up to which offset its entries are durable.</summary>
internal abstract class FlushedLog
{
    private bool _isTouched;

    /// <summary>True if the log is on the flusher's dirty list. Written under the flusher's lock.</summary>
    public bool IsTouched
    {
        get => Volatile.Read(ref _isTouched);
        set => Volatile.Write(ref _isTouched, value);
    }

    /// <summary>Captures the log end offset before a flush.</summary>
    public abstract void CaptureEnd();

    /// <summary>Publishes the captured offset as durable after a successful flush.</summary>
    public abstract void PublishDurable();
}
