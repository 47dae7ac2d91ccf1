using Walrus.Testing;
using Walrus.Testing.Disks;
using Walrus.Testing.Faults;

namespace Walrus.Storage.Tests.Engine.Cursors;

/// <summary>Several consumers who read history one entry at a time do not take each other's decoded batches away.</summary>
public sealed class CursorsTogetherTests
{
    private const int Entries = 2_000;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task ReadNext_SeveralCursorsAtDifferentPlaces_ReadEachBatchOnce(int cursors)
    {
        FaultFileSystem files = new(new SimFileSystem());
        LogOptions options =
            new() { Directory = "/store", Fsync = FsyncSchedule.NoFsync, JournalFileBytes = 4 * 1024 * 1024, Time = new ManualTime() };
        await using (LogEngine filling = new EngineOpener(options, files, TestStore.CreateStoreIdentity).Open())
        {
            await (await filling.CreateTopicAsync(TestStore.Topic).Soon()).Partitions[0].FillAsync(Entries, 500);
        }

        await using LogEngine engine = new EngineOpener(options, files, TestStore.CreateStoreIdentity).Open();
        PartitionLog log = engine.Topics[0].Partitions[0];
        Cursor[] readers = [.. Enumerable.Range(0, cursors).Select(i => log.GetCursor(new CursorName($"c{i}")))];
        for (int i = 0; i < cursors; i++)
        {
            readers[i].Move(new Offset(i * Entries / 4));
        }

        int before = Reads(files);
        for (int i = 0; i < Entries / 4; i++)
        {
            foreach (Cursor reader in readers)
            {
                reader.ReadNext().ShouldNotBeNull();
            }
        }

        (Reads(files) - before).ShouldBeLessThan(20 * cursors);
    }

    private static int Reads(FaultFileSystem files) =>
        files.Calls.Count(call => call.Kind == IoKind.Read && call.Path.EndsWith(".pack", StringComparison.Ordinal));
}
