namespace Walrus.EndToEnd.Tests.Soak;

internal static class Pace
{
    /// <summary>Runs a step at once, and then at most once per period. A step in flight completes.</summary>
    public static async Task RepeatAsync(TimeSpan period, Func<Task> step, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            Task due = DelayAsync(period, stop);
            await step();
            await due;
        }
    }

    /// <summary>Ends early, and without an exception, when the run stops.</summary>
    public static Task DelayAsync(TimeSpan time, CancellationToken stop) => Task.WhenAny(Task.Delay(time, TimeProvider.System, stop));
}
