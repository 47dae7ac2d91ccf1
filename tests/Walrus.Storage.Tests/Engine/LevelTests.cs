using Walrus.Storage.Format;
using Walrus.Storage.Tests.Engine.Places;

namespace Walrus.Storage.Tests.Engine;

/// <summary>Which formats a store may hold, and who decides it.</summary>
public sealed class LevelTests
{
    private const int Entries = 40;
    private const int EntryBytes = 300;

    [Fact]
    public void Open_ANewStore_BeginsAtTheNewestLevelUnlessToldAnother()
    {
        using var newest = new TestStore(PlaceKind.Simulated);
        using var first = new TestStore(PlaceKind.Simulated) { Level = FormatLevel.First };
        using (LogEngine engine = newest.Open())
        {
            engine.Level.ShouldBe(FormatLevel.Newest);
        }

        using (LogEngine engine = first.Open())
        {
            engine.Level.ShouldBe(FormatLevel.First);
        }

        LevelsIn(newest).ShouldBe([FormatLevel.Newest]);
        LevelsIn(first).ShouldBe([FormatLevel.First]);
    }

    [Fact]
    public void Open_AnUnknownLevel_IsRefused()
    {
        using var later = new TestStore(PlaceKind.Simulated) { Level = new FormatLevel(FormatLevel.Newest.Value + 1) };
        using var earlier = new TestStore(PlaceKind.Simulated) { Level = new FormatLevel(-1) };
        Should.Throw<ArgumentOutOfRangeException>(later.Open);
        Should.Throw<ArgumentOutOfRangeException>(earlier.Open);
    }

    [Fact]
    public async Task Open_AStoreOfTheFirstLevel_RaisesItUnlessTheHostDecides()
    {
        using var store = new TestStore(PlaceKind.Simulated) { Level = FormatLevel.First };
        await WriteAsync(store, 0);
        store.Level = null;
        store.RaisesLevel = false;
        await WriteAsync(store, Entries);
        LevelsIn(store).ShouldBe([FormatLevel.First], "the build before can come back");

        store.RaisesLevel = true;
        await WriteAsync(store, 2 * Entries);
        LevelsIn(store).ShouldContain(FormatLevel.Newest);

        store.Level = FormatLevel.First;
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using (engine)
        {
            engine.Level.ShouldBe(FormatLevel.Newest, "a store never goes down");
            log.ShouldHold(3 * Entries, EntryBytes);
        }
    }

    [Theory]
    [EveryPlace]
    public async Task RaiseLevel_BesideAppends_IsDurableAndKeepsEverything(PlaceKind kind)
    {
        using var store = new TestStore(kind) { Level = FormatLevel.First, Fsync = FsyncSchedule.NoFsync };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(Entries, EntryBytes);
        Task raised = engine.RaiseLevelAsync(FormatLevel.Newest).AsTask();
        await log.FillAsync(Entries, EntryBytes, first: Entries);
        await raised.Soon();
        engine.Level.ShouldBe(FormatLevel.Newest);
        await engine.RaiseLevelAsync(FormatLevel.First).Soon();
        engine.Level.ShouldBe(FormatLevel.Newest);

        using TestStore killed = store.AfterKill();
        killed.RaisesLevel = false;
        (LogEngine again, log) = await killed.OpenLogAsync();
        again.Level.ShouldBe(FormatLevel.Newest);
        log.ShouldHold(2 * Entries, EntryBytes);
        await again.DisposeAsync();
        await engine.DisposeAsync();
    }

    [Fact]
    public async Task RaiseLevel_AnUnknownOne_IsRefused()
    {
        using var store = new TestStore(PlaceKind.Simulated);
        await using LogEngine engine = store.Open();
        await Should.ThrowAsync<ArgumentOutOfRangeException>(async () =>
            await engine.RaiseLevelAsync(new FormatLevel(FormatLevel.Newest.Value + 1)));
    }

    private static async Task WriteAsync(TestStore store, int first)
    {
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(Entries, EntryBytes, first);
        await engine.DisposeAsync();
    }

    private static IReadOnlyList<FormatLevel> LevelsIn(TestStore store)
    {
        List<FormatLevel> levels = [];
        string directory = Path.Combine(store.Place.Root, "journal");
        foreach (string name in store.Place.Files.List(directory))
        {
            byte[] block = new byte[JournalFileHeader.Bytes];
            using Storage.Files.IFile file =
                store.Place.Files.Open(Path.Combine(directory, name), Storage.Files.FileOpening.ExistingReadOnly);
            _ = file.Read(0, block);
            if (JournalFileHeader.TryRead(block, out JournalFileHeader header) == HeaderCheck.Good)
            {
                levels.Add(header.Level);
            }
        }

        return [.. levels.Distinct()];
    }
}
