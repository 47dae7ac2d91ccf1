using Walrus.Storage.Batches;
using Walrus.Storage.Tests.Format;

namespace Walrus.Storage.Tests.Engine.Holes;

/// <summary>Batches that leave offsets out, as compaction and mirrors will make them.</summary>
internal static class HoleBatches
{
    /// <summary>One batch with an entry at each of the offsets, which ascend.</summary>
    public static byte[] Of(params (long Offset, NewEntry Entry)[] entries)
    {
        using BatchJoiner joiner = new();
        foreach ((long offset, NewEntry entry) in entries)
        {
            joiner.TryAdd(Samples.Batch(new Offset(offset), entry), BatchLimits.BytesMax).ShouldBeTrue();
        }

        return joiner.Finish().ToArray();
    }
}
