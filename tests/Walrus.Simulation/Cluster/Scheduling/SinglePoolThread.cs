namespace Walrus.Simulation.Cluster;

/// <summary>Determinism requires a thread pool with one thread. The program's runtimeconfig.json sets that.</summary>
internal static class SinglePoolThread
{
    /// <summary>Whether this process has only one pool thread.</summary>
    public static bool IsSet
    {
        get
        {
            ThreadPool.GetMaxThreads(out int workers, out _);
            return workers == 1;
        }
    }

    /// <exception cref="InvalidOperationException">The pool can have more than one thread.</exception>
    public static void Demand()
    {
        if (!IsSet)
        {
            throw new InvalidOperationException(
                "The cluster simulator needs its own process, with one thread pool thread.");
        }
    }
}
