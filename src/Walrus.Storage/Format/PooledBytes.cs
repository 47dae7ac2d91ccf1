using System.Buffers;

namespace Walrus.Storage.Format;

/// <summary>Grows and returns a buffer of a pool, the shared one unless another is given. An empty array stands for no buffer.</summary>
internal static class PooledBytes
{
    /// <summary>
    /// Replaces a buffer that has fewer than <paramref name="bytes"/> by a larger one, and copies its first <paramref name="keptBytes"/>.
    /// </summary>
    public static void Grow(ref byte[] buffer, int bytes, int keptBytes = 0, ArrayPool<byte>? pool = null)
    {
        if (buffer.Length < bytes)
        {
            byte[] larger = (pool ?? ArrayPool<byte>.Shared).Rent(bytes);
            buffer.AsSpan(0, keptBytes).CopyTo(larger);
            Return(ref buffer, pool);
            buffer = larger;
        }
    }

    /// <summary>Gives the buffer back and leaves an empty one, so a second call does nothing.</summary>
    public static void Return(ref byte[] buffer, ArrayPool<byte>? pool = null)
    {
        if (buffer.Length > 0)
        {
            (pool ?? ArrayPool<byte>.Shared).Return(buffer);
            buffer = [];
        }
    }
}
