using Walrus.Storage.Files.Backends;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;
using Walrus.Storage.Tests.Format;
using Walrus.Storage.Tests.Packs;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Tests.Engine.Cuts;

public sealed class PartitionIndexTests
{
    /// <summary>
    /// The keeper drops runs that lie below the start while the committer adds to the last one: were that one of them, what is added would
    /// be in no run.
    /// </summary>
    [Fact]
    public void CutTo_TheStartInTheMiddleOfARun_LeavesNothingOfTheRun()
    {
        JournalFile file = new(
            new PositionedJournalFile(
                new MemoryFile { Content = new byte[LogOptions.JournalFileBytesMin] }, LogOptions.JournalFileBytesMin),
            Samples.Generation,
            0);
        PartitionIndex index = new(Samples.One, Offset.Zero, Offset.Zero, PartitionLayout.Empty);
        for (int i = 0; i < 10; i++)
        {
            index.Add(file, new BatchSlot(new Offset(i), 1, i * 100, 100, new EntryTimestamp(Samples.Time)));
        }

        index.Publish();
        index.TrimTo(new Offset(5));
        index.CutTo(new Offset(5));
        index.Layout.Journaled.ShouldBeEmpty();

        index.Add(file, new BatchSlot(new Offset(5), 1, 1_000, 100, new EntryTimestamp(Samples.Time)));
        index.Publish();
        index.Repack(new HashSet<PackReader>(), merged: null);
        index.Layout.FindRun(file).ShouldNotBeNull().Slots.Length.ShouldBe(1);
    }
}
