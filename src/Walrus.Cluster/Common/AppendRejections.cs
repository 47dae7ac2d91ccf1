namespace Walrus.Cluster;

/// <summary>Identifies append outcomes that had no effect and can be retried.</summary>
internal static class AppendRejections
{
    /// <summary>True if nothing was appended and a retry may succeed.</summary>
    public static bool IsRefusal(this AppendStatus fate) =>
        fate is AppendStatus.NotLeader or AppendStatus.RollingOver or AppendStatus.Busy or AppendStatus.Unprepared;

    /// <summary>
    /// Returns false if the append was rejected synchronously. Otherwise the caller must await <paramref name="taken"/> instead of the
    /// original task. Does not allocate.
    /// </summary>
    public static bool IsTaken(this ValueTask<AppendOutcome> append, out ValueTask<AppendOutcome> taken, out AppendStatus fate)
    {
        taken = append;
        fate = default;
        if (append.IsCompletedSuccessfully)
        {
#pragma warning disable CA1849, MA0042 // The task has completed, so this does not block.
            AppendOutcome outcome = append.GetAwaiter().GetResult();
#pragma warning restore CA1849, MA0042
            taken = new ValueTask<AppendOutcome>(outcome); // A pooled ValueTask can be consumed only once.
            fate = outcome.Fate;
        }

        return !fate.IsRefusal();
    }
}
