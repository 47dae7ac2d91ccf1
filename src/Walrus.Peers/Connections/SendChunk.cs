namespace Walrus.Peers;

/// <summary>A pooled buffer that batches encoded frames for one write.</summary>
internal sealed class SendChunk(int bytes)
{
    /// <summary>Size of the buffers in which small frames are coalesced.</summary>
    public const int ChunkBytes = 64 * 1024;

    private byte[] _buffer = BytePool.Rent(bytes);

    public int Frames { get; private set; }

    public int Bytes { get; private set; }

    /// <summary>True if the chunk has the standard size and can be reused. Larger chunks are not reused.</summary>
    public bool IsShared => _buffer.Length == ChunkBytes;

    public ReadOnlyMemory<byte> Written => _buffer.AsMemory(0, Bytes);

    public bool HasRoom(int frameBytes) => _buffer.Length - Bytes >= frameBytes;

    public void Add(in FrameHeader header, in PeerPayload payload)
    {
        FrameCodec.Write(_buffer.AsSpan(Bytes), header, payload);
        Bytes += FrameCodec.HeaderBytes + payload.Length;
        Frames++;
    }

    public void Clear()
    {
        Bytes = 0;
        Frames = 0;
    }

    /// <summary>Returns the buffer to the pool. The chunk must not be used afterwards.</summary>
    public void Free()
    {
        BytePool.Return(_buffer);
        _buffer = [];
    }
}
