using System.Buffers;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Kafka.Connections;

/// <summary>
/// What a large request lies in: the connection holds it until the request is begun, and the engine until the batches in it are stored. Pooled memory, which
/// grows while the request comes.
/// </summary>
internal sealed class RequestMemory(int bytes) : IBatchMemory
{
    private int _holders = 1;

    /// <summary>At least as many bytes as were asked for.</summary>
    public byte[] Bytes { get; private set; } = ArrayPool<byte>.Shared.Rent(bytes);

    /// <summary>Goes on in larger memory. Before others hold it.</summary>
    public void Grow(int to)
    {
        byte[] larger = ArrayPool<byte>.Shared.Rent(to);
        Bytes.CopyTo(larger, 0);
        ArrayPool<byte>.Shared.Return(Bytes);
        Bytes = larger;
    }

    /// <inheritdoc/>
    public void Hold() => Interlocked.Increment(ref _holders);

    /// <inheritdoc/>
    public void LetGo()
    {
        if (Interlocked.Decrement(ref _holders) == 0)
        {
            ArrayPool<byte>.Shared.Return(Bytes);
            Bytes = [];
        }
    }
}
