namespace Walrus.Simulation.Raft;

/// <summary>The result of one seed.</summary>
/// <param name="Seed">The seed.</param>
/// <param name="Failure">The failure, or null if the seed passed.</param>
/// <param name="Events">The number of events.</param>
/// <param name="Commits">Entries that were committed.</param>
/// <param name="UnclearHistories">The number of keys whose history was too complex to check.</param>
internal sealed record SeedResult(int Seed, Exception? Failure, int Events, long Commits, int UnclearHistories);

/// <summary>
/// Runs seeds. Every exception is a failure: a violated property, a broken invariant of the core, or a bug in the simulator.
/// </summary>
internal static class SeedRunner
{
    public static SeedResult Run(int seed, Mutation mutation)
    {
        RaftWorld world = new(seed, mutation, isTraced: false);
        Exception? failure = null;
        try
        {
            world.Run();
        }
        catch (Exception e)
        {
            failure = e;
        }

        return new SeedResult(seed, failure, world.Events, world.Commits, world.UnclearHistories);
    }

    /// <summary>Replays a seed and returns its trace.</summary>
    public static string Explain(int seed, Mutation mutation)
    {
        RaftWorld world = new(seed, mutation, isTraced: true);
        string end = "passed";
        try
        {
            world.Run();
        }
        catch (Exception e)
        {
            end = $"{e}";
        }

        return string.Join('\n', world.Trace.Append(end));
    }
}
