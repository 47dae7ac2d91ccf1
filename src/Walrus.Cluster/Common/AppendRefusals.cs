namespace Walrus.Cluster;

/// <summary>Tells the appends that did nothing, and may be tried again, from all others.</summary>
internal static class AppendRefusals
{
    /// <summary>True when nothing was appended, and this leader or the next may take it later.</summary>
    public static bool IsRefusal(this AppendFate fate) => fate is AppendFate.NotLeader or AppendFate.RollingOver or AppendFate.Busy or AppendFate.Unprepared;

    /// <summary>
    /// False when the append has ended already, refused as <paramref name="fate"/>. Otherwise <paramref name="taken"/> is to be awaited in its place. Allocates
    /// nothing.
    /// </summary>
    public static bool IsTaken(this ValueTask<AppendOutcome> append, out ValueTask<AppendOutcome> taken, out AppendFate fate)
    {
        taken = append;
        fate = default;
        if (append.IsCompletedSuccessfully)
        {
#pragma warning disable CA1849, MA0042 // It has completed: this only takes the result out, without a task.
            AppendOutcome outcome = append.GetAwaiter().GetResult();
#pragma warning restore CA1849, MA0042
            taken = new ValueTask<AppendOutcome>(outcome); // A pooled task gives its result only once.
            fate = outcome.Fate;
        }

        return !fate.IsRefusal();
    }
}
