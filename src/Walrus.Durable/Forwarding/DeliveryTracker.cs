namespace Walrus.Durable.Forwarding;

/// <summary>
/// Tracks which offsets of the local log are delivered: a watermark, plus the set of delivered offsets above it. Not thread-safe.
/// </summary>
internal sealed class DeliveryTracker(long first)
{
    private readonly HashSet<long> _above = [];
    private long _since;

    /// <summary>The watermark: all entries below this offset of the local log are delivered.</summary>
    public long All { get; private set; } = first;

    /// <summary>The number of entries delivered since construction.</summary>
    public long Count => _since + _above.Count;

    public void Add(long number)
    {
        _ = _above.Add(number);
        while (_above.Remove(All))
        {
            All++;
            _since++;
        }
    }
}
