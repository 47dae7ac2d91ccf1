using System.Buffers;
using System.Runtime.CompilerServices;

namespace Walrus.ObjectStorage;

internal static class ObjectStoreExtensions
{
    /// <summary>The size of an upload's first parts. S3 requires at least 5 MiB.</summary>
    public const int PartBytes = 8 * 1024 * 1024;

    /// <summary>Returns an object's URL or path.</summary>
    public static string NameOf(this IObjectStore store, string key) => $"{store.Location.TrimEnd('/')}/{key}"
        .Replace('/', store.Location.Contains("://", StringComparison.Ordinal) ? '/' : Path.DirectorySeparatorChar);

    public static Task PutAsync(this IObjectStore store, string key, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        store.PutAsync(key, new[] { content }.ToAsyncEnumerable(), cancellationToken);

    /// <summary>Reads up to <paramref name="bytesMax"/> bytes from the start of an object. Returns null if it does not exist.</summary>
    public static async Task<byte[]?> ReadAsync(this IObjectStore store, string key, int bytesMax, CancellationToken cancellationToken)
    {
        byte[] bytes = new byte[Math.Max(bytesMax, 1)];
        return await store.ReadAsync(key, 0, bytes, cancellationToken) is { } length ? bytes[..length] : null;
    }

    /// <summary>
    /// Regroups content into parts of the given sizes and a last part that may be shorter. A part is valid until the next one is
    /// requested.
    /// </summary>
    public static async IAsyncEnumerable<(ArraySegment<byte> Bytes, bool IsLast)> InParts(
        this IAsyncEnumerable<ReadOnlyMemory<byte>> content, PartSizes sizes, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        byte[] pooled = ArrayPool<byte>.Shared.Rent(sizes.FirstBytes);
        byte[] part = pooled;
        (int index, int size, int filled) = (0, sizes.FirstBytes, 0);
        await foreach (ReadOnlyMemory<byte> buffer in content.WithCancellation(cancellationToken))
        {
            for (ReadOnlyMemory<byte> rest = buffer; !rest.IsEmpty;)
            {
                if (filled == size)
                {
                    yield return (new ArraySegment<byte>(part, 0, filled), false);
                    (size, filled) = (sizes.BytesOf(++index), 0);
                    part = part.Length < size ? new byte[size] : part;
                }

                int count = Math.Min(rest.Length, size - filled);
                rest[..count].CopyTo(part.AsMemory(filled));
                (filled, rest) = (filled + count, rest[count..]);
            }
        }

        yield return (new ArraySegment<byte>(part, 0, filled), true);

        // Deliberately not in a finally block: after a failure, a cancelled request may still be sending the array.
        ArrayPool<byte>.Shared.Return(pooled);
    }
}
