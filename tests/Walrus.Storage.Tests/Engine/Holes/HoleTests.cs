using Walrus.Storage.Format;
using Walrus.Storage.Tests.Engine.Places;
using Walrus.Storage.Tests.Format;

namespace Walrus.Storage.Tests.Engine.Holes;

/// <summary>Offsets without an entry: what a batch and a log may leave out, and what is refused.</summary>
public sealed class HoleTests
{
    private static readonly ReplicaOrigin Later = new() { MayLeaveOut = true };

    [Fact]
    public void Batch_WithOffsetsLeftOut_ReadsAsItWasMade()
    {
        byte[] batch = Batch(10, 12, 13, 40);
        BatchCheck.VerifyEntries(batch).ShouldBe(BatchFault.None);
        BatchHeader.TryRead(batch, out BatchHeader header).ShouldBeTrue();
        (header.Count, header.Span, header.HasHoles, header.NextOffset).ShouldBe((4, 31, true, new Offset(41)));
        Samples.ReadAll(batch).Select(entry => entry.Offset.Value).ShouldBe([10, 12, 13, 40]);
    }

    [Theory]
    [InlineData(23, 31)] // The last entry's distance: the batch would end in a hole.
    [InlineData(23, 29)] // The last entry would lie behind its end.
    [InlineData(23, 2)] // More entries than offsets.
    [InlineData(23, int.MaxValue)]
    public void Batch_WhoseEndIsNotThatOfItsLastEntry_IsRefused(int at, int distance)
    {
        byte[] batch = Batch(10, 12, 13, 40);
        System.Buffers.Binary.BinaryPrimitives.WriteInt32BigEndian(batch.AsSpan(at), distance);
        Samples.Reseal(batch);
        BatchCheck.VerifyEntries(batch).ShouldBeOneOf(BatchFault.BadEntries, BatchFault.BadCount);
    }

    [Fact]
    public async Task AppendReplica_HolesAtTheFirstLevel_AreRefused()
    {
        using var store = new TestStore(PlaceKind.Simulated) { Level = FormatLevel.First };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using (engine)
        {
            BatchRefusedException inside = Should.Throw<BatchRefusedException>(() => log.AppendReplica(Offset.Zero, Batch(0, 2)));
            inside.Message.ShouldContain("level 1");
            _ = Should.Throw<BatchRefusedException>(() => log.AppendReplica(Offset.Zero, [.. Batch(0), .. Batch(2)]));
            (await log.AppendReplicaAsync(Offset.Zero, Batch(3), Later).Soon()).Outcome.ShouldBe(ReplicaAppendOutcome.WrongOffset);
            log.End.ShouldBe(Offset.Zero);

            await engine.RaiseLevelAsync(FormatLevel.Newest).Soon();
            (await log.AppendReplicaAsync(Offset.Zero, Batch(3, 5), Later).Soon()).End.ShouldBe(new Offset(6));
        }
    }

    [Fact]
    public async Task AppendReplica_BatchesThatBeginLater_NeedTheWordOfTheirNode()
    {
        using var store = new TestStore(PlaceKind.Simulated);
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using (engine)
        {
            (await log.AppendReplicaAsync(Offset.Zero, Batch(3)).Soon()).Outcome.ShouldBe(ReplicaAppendOutcome.WrongOffset);
            (await log.AppendReplicaAsync(Offset.Zero, Batch(3), Later).Soon()).End.ShouldBe(new Offset(4));
            log.Statistics.Entries.ShouldBe(1);
            log.ReadEntry(Offset.Zero, Visibility.Durable).ShouldBeNull();
            log.GetCursor(CursorName.Shared).ReadNext().ShouldNotBeNull().Offset.ShouldBe(new Offset(3));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Cut_BehindAHole_IsRefusedAndBehindAnEntryIsNot(bool isPacked)
    {
        using var store = new TestStore(PlaceKind.Simulated);
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        _ = await log.AppendReplicaAsync(Offset.Zero, [.. Batch(0, 1, 5), .. Batch(8, 9, 12)], Later).Soon();
        if (isPacked)
        {
            await engine.DisposeAsync();
            (engine, log) = await store.OpenLogAsync();
        }

        foreach (int end in (int[])[3, 5, 7, 8, 11, 12])
        {
            (await Should.ThrowAsync<CutRefusedException>(async () => await log.CutAsync(new Offset(end)))).Reason
                .ShouldBe(CutRefusal.Hole, $"at {end}");
        }

        foreach (int end in (int[])[13, 10, 9, 6, 2, 1, 0])
        {
            (await log.CutAsync(new Offset(end)).Soon()).End.ShouldBe(new Offset(end));
            long[] expected = [.. ((long[])[0, 1, 5, 8, 9, 12]).Where(offset => offset < end)];
            Offsets(log).ShouldBe(expected);
            await engine.DisposeAsync();
            (engine, log) = await store.OpenLogAsync();
            (log.End, string.Join(' ', Offsets(log))).ShouldBe((new Offset(end), string.Join(' ', expected)));
        }

        await engine.DisposeAsync();
    }

    [Fact]
    public async Task ReadNext_AHoleLongerThanWhatMayComeAgain_IsPassed()
    {
        using var store = new TestStore(PlaceKind.Simulated) { Consistency = ConsistencyMode.AtLeastOnce(3) };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using (engine)
        {
            _ = await log.AppendReplicaAsync(Offset.Zero, [.. Batch(0, 1, 50, 100), .. Batch(1_000, 1_001)], Later).Soon();
            Cursor cursor = log.GetCursor(CursorName.Shared);
            List<long> read = [];
            while (await cursor.ReadNextAsync().Soon() is { } entry)
            {
                read.Add(entry.Offset.Value);
            }

            read.ShouldBe([0, 1, 50, 100, 1_000, 1_001]);
            await cursor.MoveAsync(new Offset(2)).Soon();
            read.Clear();
            while (true)
            {
                using ReadResult batch = await cursor.ReadBatchAsync(1 << 20).Soon();
                if (batch.Outcome != ReadOutcome.Entries)
                {
                    break;
                }

                Entry[] entries = batch.ToEntries();
                entries.Length.ShouldBeInRange(1, 3);
                read.AddRange(entries.Select(entry => entry.Offset.Value));
            }

            read.ShouldBe([50, 100, 1_000, 1_001]);
        }
    }

    private static byte[] Batch(params long[] offsets) =>
        HoleBatches.Of(
        [
            .. offsets.Select(offset =>
                (offset, new NewEntry(TestLog.Value((int)offset, 40)) { Timestamp = new EntryTimestamp(Samples.Time + offset) })),
        ]);

    private static List<long> Offsets(PartitionLog log)
    {
        List<long> offsets = [];
        for (Offset at = log.Start; at < log.End;)
        {
            using ReadResult read = log.Read(at, 1, Visibility.Written);
            offsets.AddRange(read.ToEntries().Select(entry => entry.Offset.Value));
            at = read.Next;
        }

        return offsets;
    }
}
