using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Storage;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Reading;

/// <summary>Entries that are asked for one by one, of batches that a read takes apart whole.</summary>
public sealed class EntryLookupTests
{
    private const int ClientReadAheadEntriesMax = 4_096;

    private static readonly PartitionId Logs = Partition(1);

    [Fact]
    public async Task Find_EachEntryOfABatchInTurn_TakesItApartOnce()
    {
        BatchReader reader = new(batchEntries: 5_000, end: 20_000);
        EntryLookup lookup = new(reader);
        for (int at = 0; at < 20_000; at++)
        {
            EntryRead read = await FindAsync(lookup, at);
            read.Entry!.Offset.ShouldBe(new Offset(at));
        }

        reader.EntriesTakenApart.ShouldBe(20_000);
        reader.BytesMax.ShouldBe(EntryLookup.ReadBytes);
    }

    [Fact]
    // xunit's synchronization context would start a thread for each of the thousands of continuations.
    public Task Find_ManyAskedForAheadOfAnAnswer_AreOneRead() => Task.Run(async () =>
    {
        TaskCompletionSource arrival = new();
        BatchReader reader = new(batchEntries: 5_000, end: 20_000) { Arrival = arrival.Task };
        EntryLookup lookup = new(reader);
        Task<EntryRead>[] asked = [.. Enumerable.Range(0, ClientReadAheadEntriesMax).Select(at => FindAsync(lookup, at).AsTask())];
        arrival.SetResult();
        (await Task.WhenAll(asked)).Select(read => read.Entry!.Offset.Value)
            .ShouldBe(Enumerable.Range(0, asked.Length).Select(at => (long)at));
        reader.Reads.ShouldBe(1);
    });

    [Fact]
    public async Task Find_FarBehindAReadThatIsUnderWay_DoesNotWaitForIt()
    {
        TaskCompletionSource arrival = new();
        BatchReader reader = new(batchEntries: 5_000, end: 20_000) { Arrival = arrival.Task };
        EntryLookup lookup = new(reader);
        Task<EntryRead> first = FindAsync(lookup, 0).AsTask();
        reader.Arrival = Task.CompletedTask;
        (await FindAsync(lookup, ClientReadAheadEntriesMax)).Status.ShouldBe(PartitionReadStatus.Entries);
        first.IsCompleted.ShouldBeFalse();
        arrival.SetResult();
        (await first).Entry!.Offset.ShouldBe(Offset.Zero);
    }

    [Fact]
    public async Task Find_BeyondAReadThatMetTheEnd_LooksForItself()
    {
        TaskCompletionSource arrival = new();
        BatchReader reader = new(batchEntries: 10, end: 10) { Arrival = arrival.Task };
        EntryLookup lookup = new(reader);
        Task<EntryRead>[] asked = [.. Enumerable.Range(10, 5).Select(at => FindAsync(lookup, at).AsTask())];
        reader.Reads.ShouldBe(1);
        arrival.SetResult();
        (await Task.WhenAll(asked)).ShouldAllBe(read => read.Status == PartitionReadStatus.AtEnd);
        reader.Reads.ShouldBe(5, "entries may have been acknowledged since the first read began");

        reader.End = 11;
        (await FindAsync(lookup, 10)).Status.ShouldBe(PartitionReadStatus.Entries);
    }

    [Fact]
    public async Task Find_BeyondAReadThatWaitedInVain_DoesNotWaitOnceMore()
    {
        TaskCompletionSource arrival = new();
        BatchReader reader = new(batchEntries: 10, end: 10) { Arrival = arrival.Task, IsAway = true };
        EntryLookup lookup = new(reader);
        Task<EntryRead>[] asked = [.. Enumerable.Range(5, 5).Select(at => FindAsync(lookup, at).AsTask())];
        arrival.SetResult();
        (await Task.WhenAll(asked)).ShouldAllBe(read => read.Status == PartitionReadStatus.Unavailable && read.Reason == "away");
        reader.Reads.ShouldBe(1);
    }

    [Fact]
    public async Task Find_WhatIsKeptBeyondASealedEnd_IsNotGivenOut()
    {
        BatchReader reader = new(batchEntries: 10, end: 10);
        EntryLookup lookup = new(reader);
        (await FindAsync(lookup, 0)).Status.ShouldBe(PartitionReadStatus.Entries);
        SegmentMetadata shorter = Open with { Status = SegmentStatus.Sealed, SealedLength = 4 };
        reader.End = 4;
        (await lookup.FindAsync(Logs, shorter, new Offset(3), CancellationToken.None)).Status.ShouldBe(PartitionReadStatus.Entries);
        (await lookup.FindAsync(Logs, shorter, new Offset(4), CancellationToken.None)).Status.ShouldBe(PartitionReadStatus.AtEnd);
    }

    [Fact]
    public void Keep_MoreThanOneStretchMayHave_KeepsItsBeginning()
    {
        RecentEntries recent = new();
        SegmentId segment = new(Logs, Segment(1));
        const int EntryBytes = 1024 * 1024;
        recent.Keep(segment, Entries(0, 1 + (int)(RecentEntries.StretchBytesMax / EntryBytes), EntryBytes - 96));
        recent.Find(segment, new Offset((RecentEntries.StretchBytesMax / EntryBytes) - 1)).ShouldNotBeNull();
        recent.Find(segment, new Offset(RecentEntries.StretchBytesMax / EntryBytes)).ShouldBeNull();
    }

    [Fact]
    public void Keep_MoreStretchesOrBytesThanMayBe_ForgetsWhatWasNotUsedForLongest()
    {
        RecentEntries recent = new();
        SegmentId segment = new(Logs, Segment(1));
        for (int i = 0; i < RecentEntries.StretchesMax; i++)
        {
            recent.Keep(segment, Entries(i * 2, 2, 10));
        }

        recent.Find(segment, Offset.Zero).ShouldNotBeNull();
        recent.Keep(segment, Entries(RecentEntries.StretchesMax * 2, 2, 10));
        recent.Find(segment, Offset.Zero).ShouldNotBeNull("it was used a moment ago");
        recent.Find(segment, new Offset(2)).ShouldBeNull();

        int large = (int)(RecentEntries.ReadsBytesMax / RecentEntries.StretchBytesMax);
        for (int i = 0; i < large; i++)
        {
            recent.Keep(segment, Entries(1_000 + (i * 2), 2, (int)(RecentEntries.StretchBytesMax / 2) - 96));
        }

        recent.Find(segment, Offset.Zero).ShouldBeNull();
        recent.Find(segment, new Offset(1_000)).ShouldNotBeNull();
    }

    private static SegmentMetadata Open => new() { LeaderEpoch = LeaderEpoch.First,
        Number = Segment(1), Epoch = Epoch(1), Leader = Life(1), Replicas = On(1).Replicas, Base = Offset.Zero };

    private static ValueTask<EntryRead> FindAsync(EntryLookup lookup, long at) =>
        lookup.FindAsync(Logs, Open, new Offset(at), CancellationToken.None);

    private static Entry[] Entries(long from, int count, int valueBytes)
    {
        byte[] value = new byte[valueBytes];
        return [.. Enumerable.Range(0, count).Select(i => new Entry(new Offset(from + i), default, value))];
    }

    /// <summary>Gives the rest of the batch that holds the entry, as the engine does.</summary>
    private sealed class BatchReader(int batchEntries, long end) : IPartitionReader
    {
        private int _reads;

        public long End { get; set; } = end;

        public Task Arrival { get; set; } = Task.CompletedTask;

        public bool IsAway { get; init; }

        public long EntriesTakenApart { get; private set; }

        public int Reads => _reads;

        public int BytesMax { get; private set; }

        public async ValueTask<PartitionRead> ReadSegmentAsync(
            SegmentId segment, Offset from, int bytesMax, CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref _reads);
            BytesMax = bytesMax;
            await Arrival;
            if (IsAway)
            {
                return new PartitionRead(PartitionReadStatus.Unavailable, [], default, "away");
            }

            if (from.Value >= End)
            {
                return new PartitionRead(PartitionReadStatus.AtEnd, [], default);
            }

            int count = (int)Math.Min(batchEntries - (from.Value % batchEntries), End - from.Value);
            EntriesTakenApart += count;
            return new PartitionRead(PartitionReadStatus.Entries, Entries(from.Value, count, 10), default);
        }

        public ValueTask<PartitionRead> ReadAsync(PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask<PartitionRead> LendAsync(PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public IPartitionWatch Watch() => throw new NotSupportedException();
    }
}
