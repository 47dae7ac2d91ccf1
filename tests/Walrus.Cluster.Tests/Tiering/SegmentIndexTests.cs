using Walrus.ObjectStorage;
using Walrus.Testing;

namespace Walrus.Cluster.Tests.Tiering;

public sealed class SegmentIndexTests
{
    private const string KeyText = "topics/a0a1a2a3-a4a5-a6a7-a8a9-aaabacadaeaf/00002/0000000004.1.00000000000002a.segment";

    private static readonly SegmentKey Key = new(Scene.Seed, new(2), new(4), 1, 42);
    private static readonly SegmentSummary Summary = new(new(10), new(30), 18, new(900), new(1_000), new(1_005), 2, IsCompacted: true);
    private static readonly ObjectChunk[] Chunks =
        [new(new(20), 0, 100, new(900), 0x11223344), new(new(30), 100, 70, new(800), 0x55667788)];

    [Fact]
    public void Index_OfTwoChunks_IsTheDocumentedBytes()
    {
        byte[] tail = GoldenFile.Load("tier-index.hex");

        SegmentIndex.Encode(Key, Summary, Chunks).ShouldBe(tail);
        SegmentIndex.TryReadSummary(Key, tail).ShouldBe(Summary);
        SegmentIndex.TryReadChunks(Key, tail, 170 + tail.Length).ShouldBe(Chunks);
        SegmentIndex.TryReadChunks(Key, tail, 171 + tail.Length).ShouldBeNull();
        SegmentIndex.TryReadSummary(Key with { Id = 43 }, tail).ShouldBeNull();
    }

    [Fact]
    public void Index_WithAnyByteChangedOrCutOff_IsRejected()
    {
        byte[] tail = SegmentIndex.Encode(Key, Summary, Chunks);
        for (int at = 0; at < tail.Length; at++)
        {
            SegmentIndex.TryReadChunks(Key, [.. tail[..at], (byte)~tail[at], .. tail[(at + 1)..]], 170 + tail.Length).ShouldBeNull();
            SegmentIndex.TryReadChunks(Key, tail.AsSpan(0, at), 170 + at).ShouldBeNull();
        }
    }

    [Fact]
    public void Key_WithAnyEdit_ParsesOnlyIfItIsCanonical() => Seeds.Run(500, seed =>
    {
        System.Random random = new(seed);
        int at = random.Next(KeyText.Length);
        string text = KeyText.Remove(at, random.Next(2)).Insert(at, new string(random.GetItems<char>("09aF/.- ", random.Next(3))));

        (SegmentKey.TryParse(text)?.ToString() ?? text).ShouldBe(text);
        SegmentKey.TryParse(KeyText).ShouldBe(Key);
    });
}
