using FsCheck;
using FsCheck.Fluent;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Replication.Producers;
using static Walrus.Cluster.Tests.Producers.ProducerTableTests;

namespace Walrus.Cluster.Tests.Producers;

/// <summary>Bytes of what nodes tell each other about producers, and keep.</summary>
public sealed class ProducerCodecTests
{
    private static readonly SegmentId Segment = new(new PartitionId(new TopicId(7), new PartitionNumber(3)), new SegmentNumber(9));

    /// <summary>The clocks when tables are written.</summary>
    private static readonly ProducerClock Now = new(TimeSpan.FromMinutes(10), new EntryTimestamp(1_000_000));

    [Fact]
    public void Table_OfTwoProducers_IsTheDocumentedBytes()
    {
        ProducerTable table = TwoProducers();
        Convert.ToHexString(TableWriter.Encode(table, FormatLevel.Three, Now)).ShouldBe(
            "02" + "02"
            + "01" + "00" + "AC02" + "06" + "01" + "04" + "02" + "14"
            + "01" + "01" + "3C" + "03" + "01" + "00" + "03" + "0A");
    }

    [Fact]
    public void Table_OfLevel4_IsTheDocumentedBytes()
    {
        ProducerTable table = new();
        table.Stored(new(Stamp(1, 0), 3), new Offset(10), Now.Elapsed);
        table.Stored(new(Stamp(1, 3), 2), new Offset(13), Now.Elapsed);
        table.Stored(new(Stamp(1, 5), 1), new Offset(20), Now.Elapsed);
        Convert.ToHexString(TableWriter.Encode(table, FormatLevel.Four, Now)).ShouldBe(
            "04" + "01" + "01" + "00" + "00" + "06" + "02" + "00050A" + "050105" + "000000" + "03" + "0003" + "0002" + "0501");
    }

    /// <summary>What release 0.1.0 wrote, and its nodes read.</summary>
    [Fact]
    public void Table_OfLevel0_IsTheDocumentedBytesAndIsRead()
    {
        byte[] bytes = TableWriter.Encode(TwoProducers(), FormatLevel.First, Now);
        Convert.ToHexString(bytes).ShouldBe(
            "01" + "02000000"
            + "0100000000000000" + "0000" + "60AE0A0000000000" + "06000000" + "01" + "04000000" + "02000000" + "1400000000000000"
            + "0200000000000000" + "0100" + "E0570E0000000000" + "03000000" + "01" + "00000000" + "03000000" + "0A00000000000000");
        ProducerTable read = ProducerTableCodec.Decode(bytes, Now.Elapsed).ShouldNotBeNull();
        read.Decide(Stamp(1, 4), 2, Now.Elapsed).ShouldBe(new SequenceDecision(SequenceVerdict.Duplicate) { Offset = new Offset(20) });
        read.Decide(Stamp(2, 3, epoch: 1), 1, Now.Elapsed).Verdict.ShouldBe(SequenceVerdict.Append);
    }

    [Fact]
    public void Table_AsLargeAsCanBe_FitsItsBound()
    {
        ProducerTable table = new();
        for (int producer = 1; producer <= ProducerTable.ProducersPerPartitionMax; producer++)
        {
            for (int run = 0; run < ProducerRecord.RunsKept; run++)
            {
                table.Stored(
                    new(Stamp(producer, 1_000_000 + (1_000 * run)), 1_000),
                    new Offset((1L << 40) + (run * 1_000_000_000L) + (producer * 2_000L)),
                    TimeSpan.FromSeconds(run));
            }
        }

        byte[] bytes = ProducerTableCodec.Encode(table, Now);
        bytes.Length.ShouldBeLessThan(ProducerTableCodec.StateBytesMax);
        ProducerTableCodec.Encode(ProducerTableCodec.Decode(bytes, Now.Elapsed).ShouldNotBeNull(), Now).ShouldBe(bytes);
    }

    [Fact]
    public void Table_OfManyProducersAtLevel0_HasThoseThatWroteLast()
    {
        ProducerTable table = new();
        for (int producer = 1; producer <= ProducerTable.ProducersKeptSilentMax + 10; producer++)
        {
            table.Stored(new(Stamp(producer, 0), 1), new Offset(producer), TimeSpan.FromSeconds(producer));
        }

        ProducerTable read =
            ProducerTableCodec.Decode(TableWriter.Encode(table, FormatLevel.First, Now), Now.Elapsed).ShouldNotBeNull();
        read.Count.ShouldBe(ProducerTable.ProducersKeptSilentMax);
        read.All.Min(pair => pair.Key.Value).ShouldBe(11);
    }

    [Fact]
    public void Pieces_OfALargeState_ComeToItAgainAndNotWithoutAllOfThem()
    {
        byte[] state = [.. Enumerable.Range(0, 1_000).Select(number => (byte)number)];
        byte[][] pieces = [.. ProducerSnapshotChunks.Cut(new SegmentNumber(4), state, 300)];
        pieces.Length.ShouldBe(4);
        pieces.ShouldAllBe(piece => piece.Length <= 300);

        ProducerSnapshotChunks read = new();
        byte[] old = ProducerSnapshotChunks.Cut(new SegmentNumber(3), state.AsMemory(0, 10), 300).ShouldHaveSingleItem();
        read.Add(old);
        Array.ForEach(pieces[..3], piece => read.Add(piece)); // The node stopped here,
        read.Last!.Value.Segment.ShouldBe(new SegmentNumber(3));
        Array.ForEach(pieces, piece => read.Add(piece)); // and was told again.
        read.Last.Value.Segment.ShouldBe(new SegmentNumber(4));
        read.Last.Value.State.ShouldBe(state);
        read.Add(pieces[1]);
        read.Add([]);
        read.Last.Value.State.ShouldBe(state, "what makes no sense changes nothing");
    }

    [Fact]
    public void Decode_OfAnyBytes_GivesATableOrNone()
    {
        byte[] first = TableWriter.Encode(TwoProducers(), FormatLevel.First, Now);
        Gen<byte[]> damaged = from sound in Gen.Elements(SoundTable(), first)
            from at in Gen.Choose(0, sound.Length - 1)
            from value in Gen.Choose(0, 255)
            from cut in Gen.Choose(0, sound.Length)
            select Damage(sound, at, (byte)value, cut);
        Prop.ForAll(damaged.ToArbitrary(), bytes =>
        {
            if (ProducerTableCodec.Decode(bytes, Now.Elapsed) is { } table)
            {
                _ = ProducerTableCodec.Encode(table, Now); // Whatever was read can be written.
            }

            new ProducerSnapshotChunks().Add(bytes);
            _ = ProducerStateResponse.TryDecode(bytes, Now.Elapsed, out _);
            _ = FetchProducerStateRequest.TryDecode(bytes, out _);
            _ = StoreProducerStateRequest.TryDecode(bytes, out _);
            _ = SequencedRequestCodec.TryRead(bytes, out _, out _);
        }).ShouldHold();
    }

    [Theory]
    [InlineData("")]
    [InlineData("05" + "00")]
    [InlineData("04" + "01" + "01" + "00" + "00" + "05" + "01" + "00050A" + "000000" + "01" + "0303")]
    [InlineData("04" + "01" + "01" + "00" + "00" + "05" + "01" + "00050A" + "000000" + "01" + "0000")]
    [InlineData("04" + "01" + "01" + "00" + "00" + "05" + "00" + "000000" + "01" + "0001")]
    [InlineData("02" + "01")]
    [InlineData("02" + "00" + "00")]
    [InlineData("02" + "01" + "00" + "00" + "00" + "06" + "00")]
    [InlineData("02" + "01" + "01" + "00" + "00" + "06" + "0B" + "0000000000000000000000000000000000000000000000000000000000000000")]
    [InlineData("02" + "01" + "01" + "00" + "00" + "06" + "01" + "04" + "00" + "14")]
    [InlineData("01" + "01000000")]
    [InlineData("01" + "FFFFFFFF")]
    [InlineData("01" + "00000000" + "00")]
    [InlineData("01" + "01000000" + "0000000000000000" + "0000" + "0600000000000000" + "06000000" + "00")]
    [InlineData("01" + "01000000" + "0100000000000000" + "0000" + "0600000000000000" + "06000000" + "0B")]
    [InlineData(
        "01" + "01000000" + "0100000000000000" + "0000" + "0600000000000000" + "06000000" + "01" + "04000000" + "00000000"
            + "1400000000000000")]
    public void Decode_OfWhatIsNoTable_GivesNone(string hex) =>
        ProducerTableCodec.Decode(Convert.FromHexString(hex), Now.Elapsed).ShouldBeNull();

    [Fact]
    public void Messages_WrittenAndRead_AreTheSame()
    {
        FetchProducerStateRequest ask = new(Segment, new Offset(77));
        FetchProducerStateRequest.TryDecode(ask.Encode(), out FetchProducerStateRequest asked).ShouldBeTrue();
        asked.ShouldBe(ask);

        StoreProducerStateRequest.TryDecode(
            [.. new StoreProducerStateRequest(Segment).Encode(), .. SoundTable()], out StoreProducerStateRequest keep).ShouldBeTrue();
        keep.Segment.ShouldBe(Segment);
        StoreProducerStateRequest.TryDecode(new StoreProducerStateRequest(Segment).Encode(), out _).ShouldBeFalse("there is no table");
        ProducerStateResponse answer = new(ProducerStateCoverage.Base, ProducerTableCodec.Decode(SoundTable(), Now.Elapsed)!);
        ProducerStateResponse.TryDecode(answer.Encode(Now), Now.Elapsed, out ProducerStateResponse answered)
            .ShouldBeTrue();
        answered.Knowledge.ShouldBe(ProducerStateCoverage.Base);
        ProducerTableCodec.Encode(answered.Table, Now).ShouldBe(SoundTable());
    }

    [Fact]
    public void Request_WrittenAndRead_HasTheSameEntries()
    {
        AppendRequestHeader header = new(Segment.Partition, Segment.Number);
        int[] lengths = [2, 0, 3];
        byte[] bytes = new byte[SequencedRequestCodec.HeadBytes(3) + 5];
        SequencedRequestCodec.Write(bytes, header, Stamp(5, 8, epoch: 2), lengths);
        "aabbb"u8.CopyTo(bytes.AsSpan(SequencedRequestCodec.HeadBytes(3)));
        SequencedRequestCodec.TryRead(bytes, out AppendRequestHeader read, out SequencedEntries entries).ShouldBeTrue();
        read.ShouldBe(header);
        entries.Stamp.ShouldBe(Stamp(5, 8, epoch: 2));
        entries.Lengths.ToArray().ShouldBe(lengths);
        entries.Values.ToArray().ShouldBe("aabbb"u8.ToArray());
        SequencedRequestCodec.TryRead(bytes.AsMemory(0, bytes.Length - 1), out _, out _).ShouldBeFalse("the lengths say more");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(ProducerLimits.ProducerBatchEntriesMax + 1)]
    public void Entries_OfAnotherCountThanTakes_AreNotSound(int count) =>
        new SequencedEntries(Stamp(1, 0), new int[count], ReadOnlyMemory<byte>.Empty).IsSound.ShouldBeFalse();

    private static ProducerTable TwoProducers()
    {
        ProducerTable table = new();
        table.Stored(new(Stamp(2, 0, epoch: 1), 3), new Offset(10), TimeSpan.FromMinutes(9));
        table.Stored(new(Stamp(1, 4), 2), new Offset(20), TimeSpan.FromMinutes(5));
        return table;
    }

    private static byte[] SoundTable()
    {
        ProducerTable table = new();
        table.Stored(new(Stamp(1, 0), 3), new Offset(10), TimeSpan.Zero);
        table.Stored(new(Stamp(1, 3), 1), new Offset(30), TimeSpan.Zero);
        return ProducerTableCodec.Encode(table, Now);
    }

    private static byte[] Damage(byte[] sound, int at, byte value, int cut)
    {
        byte[] bytes = [.. sound];
        bytes[at] = value;
        return bytes[..cut];
    }
}
