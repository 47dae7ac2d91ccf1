using Walrus.Cluster;

namespace Walrus.Simulation.Cluster;

/// <summary>An engine whose queue is sometimes full. That delays forwarded appends, and appends that have waited for a leader.</summary>
internal sealed class FullNowAndThen(TimeProvider time)
{
    private const int Every = 5;

    private int _looks;

    /// <summary>Most delays are short. Some exceed the time that the router waits when it releases appends.</summary>
    public ValueTask WaitForRoomAsync(CancellationToken cancellationToken) => ++_looks % Every != 0
        ? ValueTask.CompletedTask
        : new ValueTask(
            Task.Delay(
                _looks % (20 * Every) == 0 ? 2 * ClusterTimeouts.RouteProbeMax : TimeSpan.FromMilliseconds(3), time, cancellationToken));
}
