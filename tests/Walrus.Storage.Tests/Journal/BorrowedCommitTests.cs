using Walrus.Storage.Tests.Engine;
using Walrus.Testing;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Journal;

public sealed class BorrowedCommitTests
{
    private const int Length = 100;

    [Theory]
    [InlineData("nothing", 1)]
    [InlineData("spill", 1)]
    [InlineData("append", 2)]
    [InlineData("blocking append", 2)]
    [InlineData("close", 1)]
    public Task Append_InARunQueue_SurvivesPowerLossWhateverHappensBeforeItsFlush(string between, int records) => Task.Run(async () =>
    {
        SimFileSystem disk = new();
        await using LogEngine engine = Open(disk);
        PartitionLog log = (await engine.CreateTopicAsync(TestStore.Topic).Soon()).Partitions[0];
        RunQueue queue = new();
        Task interfering = InterfereAsync();

        queue.Open();
        Task appending = log.AppendAsync(TestLog.Value(0, Length)).Soon();
        queue.Drain();

        await Task.WhenAll(appending, interfering).Soon();
        await using LogEngine recovered = Open(disk.CrashLosingUnflushed());
        recovered.FindTopic(TestStore.Topic)!.Partitions[0].ShouldHold(records, Length);

        async Task InterfereAsync()
        {
            await log.WaitForAsync(Offset.Zero, Visibility.Written);
            await Interfere();
        }

        Task Interfere()
        {
            if (between == "spill")
            {
                queue.Spill();
            }

            return between switch
            {
                "append" => log.AppendAsync(TestLog.Value(1, Length)).AsTask(),
                "blocking append" => Task.FromResult(AppendBlocking(log)),
                "close" => engine.DisposeAsync().AsTask(),
                _ => Task.CompletedTask,
            };
        }
    });

    private static AppendResult AppendBlocking(PartitionLog log) => log.Append(TestLog.Value(1, Length));

    private static LogEngine Open(SimFileSystem disk)
    {
        LogOptions options =
            new() { Directory = "/store", JournalFileBytes = 128 * 1024, Fsync = FsyncSchedule.SyncEach, Time = new ManualTime() };
        return new EngineOpener(options, disk, TestStore.CreateStoreIdentity).Open();
    }
}
