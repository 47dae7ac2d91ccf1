namespace Walrus.Storage.Tests.Engine.Merging;

public sealed class ConcurrentMergeTests
{
    private const int Records = 1_500;

    [Fact]
    public async Task FindWithin_WhilePacksAreMerged_KeepsTheRequestedBytes()
    {
        (LogEngine engine, PartitionLog log) = await new TendedStore().OpenLogAsync();
        await using LogEngine owned = engine;
        await log.FillAsync(200, TendedStore.Length);

        Task appending = Task.Run(() => log.FillAsync(Records, TendedStore.Length, first: 200));
        while (!appending.IsCompleted)
        {
            Offset start = log.FindWithin(100 * TendedStore.Length);
            (log.End - start).ShouldBeGreaterThan(90);
        }

        await appending;
    }
}
