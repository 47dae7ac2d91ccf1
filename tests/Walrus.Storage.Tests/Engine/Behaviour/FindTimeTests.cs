using Walrus.Testing;
using Walrus.Testing.Disks;
using Walrus.Testing.Faults;

namespace Walrus.Storage.Tests.Engine.Behaviour;

public sealed class FindTimeTests
{
    private const int Entries = 200;
    private const int Length = 50_000;

    /// <summary>A run in a merged pack may be gigabytes, and retention by age asks every few seconds.</summary>
    [Fact]
    public async Task FindTime_FarIntoAPack_ReadsTheIndexAndNotAllThatLiesBefore()
    {
        FaultFileSystem files = new(new SimFileSystem());
        ManualTime time = new();
        LogOptions options = new() { Directory = "/store", JournalFileBytes = 16 * 1024 * 1024, Time = time };
        await using (LogEngine filling = new EngineOpener(options, files, TestStore.CreateStoreIdentity).Open())
        {
            PartitionLog filled = (await filling.CreateTopicAsync(TestStore.Topic).Soon()).Partitions[0];
            for (int i = 0; i < Entries; i++)
            {
                await filled.FillAsync(1, Length, first: i);
                time.Advance(TimeSpan.FromSeconds(1));
            }
        }

        await using LogEngine engine = new EngineOpener(options, files, TestStore.CreateStoreIdentity).Open();
        PartitionLog log = engine.Topics[0].Partitions[0];
        int before = Reads(files);
        log.FindTime(EntryTimestamp.From(time.GetUtcNow() - TimeSpan.FromSeconds(3))).Value.ShouldBe(Entries - 3);
        (Reads(files) - before).ShouldBeLessThan(5);
    }

    private static int Reads(FaultFileSystem files) =>
        files.Calls.Count(call => call.Kind == IoKind.Read && call.Path.EndsWith(".pack", StringComparison.Ordinal));
}
