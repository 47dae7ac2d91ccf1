using Walrus.Storage.Inspection;
using Walrus.Storage.Recovery;
using Walrus.Storage.Repair;
using Walrus.Storage.Tests.Engine;
using Walrus.Testing;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Inspection;

/// <summary>
/// Entries are read from a store's files without opening it: all of a whole store, and of a damaged one what a repair saves.
/// </summary>
public sealed class EntryListingTests
{
    private const string To = "/new";

    [Fact]
    public Task Entries_WholeStore_AreAllThatItHoldsInOrder() => Seeds.RunSideBySideAsync(25, async seed =>
    {
        RandomStore store = await RandomStore.MakeAsync(seed);
        var found = Read(store.Disk, RandomStore.Root)
            .GroupBy(entry => (entry.Topic, entry.Partition))
            .ToDictionary(group => group.Key, group => group.ToArray());
        foreach (TopicInspection topic in RandomStore.Inspect(store.Disk).Topics)
        {
            foreach (PartitionInspection partition in topic.Partitions)
            {
                int start = (int)partition.Start.Value;
                List<byte[]> values = store.Values[topic.Name][partition.Number];
                found.GetValueOrDefault((topic.Name, partition.Number), []).Select(entry => (entry.Offset, entry.Value))
                    .ShouldBe(Enumerable.Range(start, values.Count - start).Select(at => ((long)at, Convert.ToBase64String(values[at]))));
            }
        }

        store.Disk.OpenFiles.ShouldBe(0);
    });

    [Fact]
    public Task Entries_DamagedStore_AreWhatARepairSaves() => Seeds.RunSideBySideAsync(20, async seed =>
    {
        RandomStore store = await RandomStore.MakeAsync(seed);
        var random = new Random(seed);
        for (int i = 0; i < 6; i++)
        {
            SimFileSystem disk = store.Disk.Kill();
            var damage = Damage.Do(disk, random);
            try
            {
                _ = new StoreRepair(
                    disk,
                    new RepairOptions { Directory = RandomStore.Root, To = To },
                    TestStore.CreateStoreIdentity,
                    TimeProvider.System).Run(default);
            }
            catch (RepairFailedException)
            {
                Read(disk, RandomStore.Root).ShouldBeEmpty($"{damage}");
                continue;
            }

            // What no readable record names has a name in the new store only.
            var saved = Read(disk, To).Where(entry => !entry.Topic.Value.StartsWith("salvaged-partition-", StringComparison.Ordinal))
                .Select(entry => (entry.Offset, entry.Value)).Order();
            Read(disk, RandomStore.Root).Select(entry => (entry.Offset, entry.Value)).Order().ShouldBe(saved, $"{damage}");
            disk.OpenFiles.ShouldBe(0, $"{damage}");
        }
    });

    [Fact]
    public async Task Entries_StoreInUse_AreRefusedAndNobodyOpensItMeanwhile()
    {
        using TempDirectory temp = new();
        var options = new LogOptions { Directory = temp.File("store"), JournalFileBytes = LogOptions.JournalFileBytesMin };
        await using (LogEngine engine = await LogEngine.OpenAsync(options))
        {
            await (await engine.CreateTopicAsync(TestStore.Topic)).Partitions[0].FillAsync(3, 10);
            Should.Throw<DirectoryInUseException>(() => StoreInspections.Entries(options.Directory, [TestStore.Topic]).Count());
        }

        using IEnumerator<FoundEntries> reading = StoreInspections.Entries(options.Directory, [TestStore.Topic]).GetEnumerator();
        reading.MoveNext().ShouldBeTrue();
        reading.Current.Entries[0].Value.ToArray().ShouldBe(TestLog.Value(0, 10));
        await Should.ThrowAsync<DirectoryInUseException>(async () => await LogEngine.OpenAsync(options));
    }

    private static List<(TopicName Topic, int Partition, long Offset, string Value)> Read(SimFileSystem disk, string root) =>
        [.. new EntryListing(disk, new StoreFolders(root), only: null).Run(default)
            .SelectMany(found =>
                found.Entries.Select(entry =>
                    (found.Topic, found.Partition, entry.Offset.Value, Convert.ToBase64String(entry.Value.Span))))];
}
