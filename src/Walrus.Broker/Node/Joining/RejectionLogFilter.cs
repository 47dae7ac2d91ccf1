namespace Walrus.Broker.Node.Joining;

/// <summary>Limits repeated log entries about a joining node, which retries several times per second. Thread-safe.</summary>
internal sealed class RejectionLogFilter
{
    internal static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(30);

    private const int NodesMax = 64;

    private readonly Lock _gate = new();
    private readonly Dictionary<long, (string Rejection, TimeSpan At)> _logged = [];

    /// <summary>False if the node's last logged rejection is the same, and younger than <see cref="RepeatInterval"/>.</summary>
    public bool ShouldLog(long node, string rejection, TimeSpan now)
    {
        lock (_gate)
        {
            if (_logged.TryGetValue(node, out var last) && last.Rejection == rejection && now - last.At < RepeatInterval)
            {
                return false;
            }

            if (_logged.Count == NodesMax)
            {
                _logged.Clear();
            }

            _logged[node] = (rejection, now);
            return true;
        }
    }
}
