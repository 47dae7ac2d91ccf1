using Walrus.Storage.Tests.Engine.Merging;
using Walrus.Testing.Disks;
using Walrus.Testing.Faults;

namespace Walrus.Storage.Tests.Engine.Recovery;

/// <summary>
/// A process that is killed leaves names that only a flush of their directory makes durable. Whoever goes on with them has to see to that.
/// </summary>
public sealed class UnflushedNameTests
{
    [Fact]
    public async Task Open_AfterAKillBeforeAJournalFilesNameWasDurable_LosesNothingToAPowerCut()
    {
        SimFileSystem? killed = null;
        bool isRenamed = false;
        TendedStore first = new();
        first.Files.Fail(new FaultPlan(InjectedFault.InputOutput, 1, Persistent: true, call =>
        {
            killed ??= isRenamed && call.Kind == IoKind.FlushDirectory ? first.Disk.Kill() : null;
            isRenamed |= call.Kind == IoKind.Rename;
            return false;
        }));
        await first.Open().DisposeAsync().Soon();

        TendedStore second = new(killed.ShouldNotBeNull());
        (LogEngine engine, PartitionLog log) = await second.OpenLogAsync();
        await log.FillAsync(3, TendedStore.Length);
        TendedStore third = new(second.Disk.CrashLosingUnflushed());
        await engine.DisposeAsync().Soon();

        await using LogEngine left = third.Open();
        left.FindTopic(TestStore.Topic).ShouldNotBeNull().Partitions[0].ShouldHold(3, TendedStore.Length);
    }

    /// <summary>The simulated disk keeps directories whatever happens, so this looks at the calls.</summary>
    [Theory]
    [InlineData(TendedStore.Root)]
    [InlineData(TendedStore.Root + "/")]
    public async Task Open_FoldersThatAreThere_FlushesTheirNames(string directory)
    {
        TendedStore store = new() { Directory = directory };
        await store.Open().DisposeAsync().Soon();
        int before = store.Files.CallCount;
        await store.Open().DisposeAsync().Soon();
        string[] flushed = [.. store.Files.Calls.Skip(before).Where(call => call.Kind == IoKind.FlushDirectory).Select(call => call.Path)];
        flushed.ShouldContain(Path.GetFullPath(TendedStore.Root));
        flushed.ShouldContain(Path.GetFullPath("/"), "the root's own name stands there");
    }
}
