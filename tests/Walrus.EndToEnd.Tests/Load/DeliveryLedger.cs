using Walrus.Client;

namespace Walrus.EndToEnd.Tests.Load;

/// <summary>
/// How far the workers of a group are: what they have acknowledged, by offsets. Whether they were given the right entries is for the
/// history to say. Thread-safe.
/// </summary>
internal sealed class DeliveryLedger
{
    private readonly Lock _gate = new();
    private readonly HashSet<(int Partition, long Offset)> _acknowledged = [];
    private readonly HashSet<(int Partition, long Offset)> _settling = [];

    /// <summary>How many different entries are known to be acknowledged.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _acknowledged.Count;
            }
        }
    }

    /// <summary>A worker is about to acknowledge it: from here on that may be so, whatever it is told.</summary>
    public void Settling(Delivery delivery)
    {
        lock (_gate)
        {
            _settling.Add((delivery.Partition, delivery.Offset));
        }
    }

    /// <summary>It was told that it is acknowledged.</summary>
    public void Acknowledged(Delivery delivery)
    {
        lock (_gate)
        {
            _acknowledged.Add((delivery.Partition, delivery.Offset));
        }
    }

    /// <summary>Entries of a partition below <paramref name="end"/> that no worker ever tried to acknowledge.</summary>
    public IReadOnlyList<long> Missing(int partition, long end)
    {
        lock (_gate)
        {
            return
            [
                .. Enumerable.Range(0, (int)end).Select(offset => (long)offset).Where(offset => !_settling.Contains((partition, offset))),
            ];
        }
    }
}
