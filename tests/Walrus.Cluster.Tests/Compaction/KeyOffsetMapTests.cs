namespace Walrus.Cluster.Tests.Compaction;

public sealed class KeyOffsetMapTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(63)]
    [InlineData(5_000)]
    [InlineData(1_000_000)]
    public void Map_WithRandomKeys_AgreesWithADictionary(int maxKeys)
    {
        System.Random random = new(maxKeys);
        KeyOffsetMap map = new(maxKeys, seed: maxKeys);
        Dictionary<int, int> latest = [];
        int[] keys = [.. Enumerable.Range(0, 30_000).Select(_ => random.Next(10_000))];
        foreach ((int offset, int key) in keys.Index())
        {
            bool fits = latest.Count < maxKeys || latest.ContainsKey(key);
            map.TrySet(BitConverter.GetBytes(key), new Offset(offset)).ShouldBe(fits);
            if (fits)
            {
                latest[key] = offset;
            }
        }

        map.Count.ShouldBe(latest.Count);
        foreach ((int offset, int key) in keys.Index())
        {
            map.IsSuperseded(BitConverter.GetBytes(key), new Offset(offset)).ShouldBe(latest.GetValueOrDefault(key, -1) > offset);
        }
    }

    [Theory]
    [InlineData(null, 64, 16)]
    [InlineData(null, 768, 64)]
    [InlineData(2_000L, 128, 32)]
    public void Capacity_InASmallHeap_IsAtMostAQuarterOfIt(long? configuredMiB, long heapMiB, int expectedMiB) =>
        KeyOffsetMap.CapacityFor(configuredMiB << 20, heapMiB << 20).ShouldBe((expectedMiB << 20) / 32);

    [Theory]
    [InlineData(1L << 30, 1_000, 64_000)]
    [InlineData(8_000_000, 300_000, 8_160_000)]
    public void Memory_AfterManyRecords_FollowsTheDistinctKeysUpToTheLimit(long limit, int keys, long expectedMax)
    {
        KeyOffsetMap map = new(KeyOffsetMap.CapacityFor(limit, heapLimit: long.MaxValue), seed: 1);
        for (int offset = 0; offset < 300_000; offset++)
        {
            _ = map.TrySet(BitConverter.GetBytes(offset % keys), new Offset(offset));
        }

        map.Count.ShouldBe((int)Math.Min(keys, limit / 32));
        map.Bytes.ShouldBeInRange(32L * map.Count, expectedMax);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1L << 40)]
    public void IsKnownLatest_RandomKeysAndOffsetGaps_MarksTheLatestOffsetsWithinItsLimit(int seed, long first)
    {
        const int MaxKeys = 1_000;
        System.Random random = new(seed);
        KeyOffsetMap map = new(MaxKeys, seed);
        Dictionary<int, long> latest = [];
        for (long offset = first; offset < first + (5 * MaxKeys); offset += random.Next(1, 3))
        {
            int key = random.Next(2 * MaxKeys);
            if (map.TrySet(BitConverter.GetBytes(key), new Offset(offset)))
            {
                latest[key] = offset;
            }
        }

        Enumerable.Range(-10, 6 * MaxKeys).Select(delta => first + delta)
            .Where(offset => offset >= 0 && map.IsKnownLatest(new Offset(offset)))
            .ShouldBe(latest.Values.Where(offset => offset < first + (4 * MaxKeys)).Order());
    }
}
