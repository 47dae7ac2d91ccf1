using System.Buffers;

namespace Walrus;

/// <summary>Pools buffers that can be as large as a record batch in <see cref="ArrayPool{T}.Shared"/>.</summary>
internal static class BytePool
{
    /// <summary>The size of the largest buffer that is kept.</summary>
    public const int RetainedBytesMax = 4 * 1024 * 1024;

    private static readonly Lock LargeAllocation = new();

    /// <summary>Returns an uninitialized buffer of at least this size. A large one is not rounded up to a power of two.</summary>
    public static byte[] Rent(int bytes) => bytes <= RetainedBytesMax ? ArrayPool<byte>.Shared.Rent(bytes) : AllocateLarge(bytes);

    /// <summary>
    /// Returns a buffer, or leaves a large one to the garbage collector. The pool keeps a buffer of each size for every thread and
    /// processor, so a few large batches would occupy hundreds of megabytes.
    /// </summary>
    public static void Return(byte[] buffer)
    {
        if (buffer.Length <= RetainedBytesMax)
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>
    /// The memory that a collection frees stays committed for a while, and counts against the heap limit. If large arrays fill the heap
    /// faster than the runtime releases it, an allocation fails although half of the heap is free. An aggressive collection releases it.
    /// </summary>
    private static byte[] AllocateLarge(int bytes)
    {
        lock (LargeAllocation)
        {
            GCMemoryInfo last = GC.GetGCMemoryInfo();
            long unused = Math.Max(0, last.TotalCommittedBytes - last.HeapSizeBytes);
            if (GC.GetTotalMemory(forceFullCollection: false) + unused + bytes > last.TotalAvailableMemoryBytes / 5 * 4)
            {
#pragma warning disable RS0030 // The runtime's own collection at the heap limit would not release the memory.
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
#pragma warning restore RS0030
            }

            return GC.AllocateUninitializedArray<byte>(bytes);
        }
    }
}
