namespace Walrus.Broker.Network;

/// <summary>Limits the number of concurrent connections.</summary>
internal sealed class ConnectionSlots(int max)
{
    private int _taken;

    public int Max => max;

    /// <summary>Takes a slot; false when all are taken.</summary>
    public bool TryTake()
    {
        if (Interlocked.Increment(ref _taken) <= max)
        {
            return true;
        }

        Interlocked.Decrement(ref _taken);
        return false;
    }

    public void Return() => Interlocked.Decrement(ref _taken);
}
