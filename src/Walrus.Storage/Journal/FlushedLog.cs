namespace Walrus.Storage.Journal;

/// <summary>
/// The flusher's view of a partition log. Each journal fsync advances the offset up to which the log's entries are durable.
/// </summary>
internal abstract class FlushedLog
{
    private bool _isTouched;

    /// <summary>True if the log is on the flusher's list of logs with unflushed entries. Written under the flusher's lock.</summary>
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
