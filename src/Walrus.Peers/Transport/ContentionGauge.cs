namespace Walrus.Peers;

/// <summary>
/// Tells whether many of a listener's recent events met other work. A busy node is faster on the thread pool, whose threads are awake
/// anyway and whose requests share commits. Concurrent calls may lose an update, which only delays the estimate.
/// </summary>
internal sealed class ContentionGauge
{
    /// <summary>High enough that the burst after one slow flush does not reach it.</summary>
    private const int Threshold = 128;

    private volatile int _score;

    public bool IsHigh => _score >= Threshold;

    /// <summary>Counts an event. The gauge rises while over a third of the events queue, or over half arrive during a handler.</summary>
    public void Add(bool isQueued, bool isHandlerRunning) =>
        _score = Math.Clamp(_score + (isQueued ? 2 : isHandlerRunning ? 1 : -1), 0, 2 * Threshold);
}
