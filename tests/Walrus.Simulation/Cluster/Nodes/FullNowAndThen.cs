namespace Walrus.Simulation.Cluster;

/// <summary>
/// An engine whose queue is full now and then, so that forwarded appends and those that have waited for a leader pause on their way.
/// </summary>
internal sealed class FullNowAndThen(TimeProvider time)
{
    private const int Every = 5;

    private int _looks;

    /// <summary>Mostly for a moment, sometimes for longer than a release waits.</summary>
    public ValueTask WaitForRoomAsync(CancellationToken cancellationToken) => ++_looks % Every != 0
        ? ValueTask.CompletedTask
        : new ValueTask(
            Task.Delay(_looks % (20 * Every) == 0 ? 2 * Limits.RouteProbeMax : TimeSpan.FromMilliseconds(3), time, cancellationToken));
}
