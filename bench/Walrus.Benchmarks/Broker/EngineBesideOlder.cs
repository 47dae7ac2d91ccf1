namespace Walrus.Benchmarks.Broker;

/// <summary>The engine of this build against that of an earlier one (<c>--older</c>), both in this process.</summary>
internal static class EngineBesideOlder
{
    private static readonly (string What, bool Flushes, int Writers, int Topics, int Batch)[] Loads =
    [
        ("fsync none, one writer", false, 1, 1, 1),
        ("fsync none, batches of 100", false, 1, 1, 100),
        ("fsync none, four writers with a topic each", false, 4, 4, 1),
        ("fsync each, one writer", true, 1, 1, 1),
        ("fsync each, 64 writers", true, 64, 1, 1),
        ("fsync each, 512 writers over 128 topics", true, 512, 128, 1),
    ];

    public static async Task MeasureAsync(BenchOptions options, GoalTable table, bool flushes)
    {
        if (Path.GetDirectoryName(options.OlderProgram) is not { } olderDirectory)
        {
            table.Note("the comparison with an earlier engine is left out: name its walrus with --older");
            return;
        }

        (EngineBuild newer, EngineBuild older) = (new(AppContext.BaseDirectory), new(olderDirectory));
        string store = Path.Combine(options.Directory, "engine");
        foreach ((string what, _, int writers, int topics, int batch) in Loads.Where(load => load.Flushes == flushes))
        {
            await Turns.CompareAsync(
                table,
                options.Runs,
                $"engine, {what}",
                newer,
                older,
                build => build.RateAsync(store, flushes, writers, topics, batch, options.EntryBytes, options.Time / 3));
        }
    }
}
