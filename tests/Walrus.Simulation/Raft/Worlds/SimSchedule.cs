namespace Walrus.Simulation.Raft;

/// <summary>The pending events, ordered by time. Events with the same time keep the order in which they were scheduled.</summary>
internal sealed class SimSchedule
{
    private readonly PriorityQueue<SimEvent, (long Time, long Order)> _events = new();
    private long _order;

    /// <summary>Milliseconds since the start of the run.</summary>
    public long Now { get; private set; }

    public void After(int delayMs, SimEvent what) => _events.Enqueue(what, (Now + delayMs, _order++));

    /// <summary>
    /// Takes the next event that is due by <paramref name="untilMs"/>, and advances the time to it. Without one, advances the time to
    /// <paramref name="untilMs"/>.
    /// </summary>
    public bool TryNext(long untilMs, out SimEvent what)
    {
        if (_events.TryPeek(out what, out (long Time, long Order) due) && due.Time <= untilMs)
        {
            _events.Dequeue();
            Now = due.Time;
            return true;
        }

        Now = untilMs;
        return false;
    }
}
