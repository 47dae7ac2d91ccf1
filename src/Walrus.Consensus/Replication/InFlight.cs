namespace Walrus.Consensus;

/// <summary>The window of unacknowledged append messages to one follower, limited by count and bytes.</summary>
internal sealed class InFlight(int messagesMax, int bytesMax)
{
    private readonly Queue<(LogIndex Last, int Bytes)> _sent = new();
    private long _bytes;

    /// <summary>True when no more entries may be sent until some are acknowledged.</summary>
    public bool IsFull => _sent.Count >= messagesMax || _bytes >= bytesMax;

    public int Count => _sent.Count;

    /// <summary>Records a sent append message whose last entry is <paramref name="last"/>.</summary>
    public void Add(LogIndex last, int bytes)
    {
        _sent.Enqueue((last, bytes));
        _bytes += bytes;
    }

    /// <summary>Releases the messages acknowledged up to <paramref name="index"/>.</summary>
    public void FreeThrough(LogIndex index)
    {
        while (_sent.TryPeek(out (LogIndex Last, int Bytes) oldest) && oldest.Last <= index)
        {
            _sent.Dequeue();
            _bytes -= oldest.Bytes;
        }
    }

    public void Clear()
    {
        _sent.Clear();
        _bytes = 0;
    }
}
