using System.Buffers.Binary;
using Walrus.Broker.Network;
using Walrus.Broker.Telemetry;
using Walrus.Kafka;
using Walrus.Peers;

namespace Walrus.Broker.Frontends.Kafka.Connections;

/// <summary>
/// Reads length-prefixed Kafka requests. Small requests share a per-connection buffer. A large request is received directly into its own
/// pooled buffer, which grows with the bytes received instead of trusting the declared length.
/// </summary>
internal sealed class KafkaRequestReader(AsyncStream input, TimeProvider time, ConnectionProbe probe)
{
    private const int LengthBytes = sizeof(int);
    private const int ReusableBufferBytes = 4 * 1024;
    private const int FirstPieceBytes = 64 * 1024;

    private readonly byte[] _reusableBuffer = new byte[ReusableBufferBytes];
    private int _from;
    private int _to;
    private int _largestBytes;
    private volatile MemoryLease? _lease;
    private long _admittedAt;
    private long _midFrameSince = IFrameIdleTarget.NotInFrame;

    /// <summary>Returns the size limit. Called when a request's length arrives.</summary>
    public Func<int> RequestBytesMax { get; init; } = static () => KafkaLimits.RequestBytesMax;

    /// <summary>
    /// The admission control callback. It is awaited with a request's API key and length before the body is read, and may reserve memory.
    /// </summary>
    public Func<ApiKey, int, ValueTask<MemoryLease?>> AdmitAsync { get; init; } = static (_, _) => default;

    /// <summary>The reference-counted buffer of the current request. Null for a small request.</summary>
    public RequestMemory? Memory { get; private set; }

    /// <summary>
    /// The timestamp since which the reader has waited for the rest of a request. If other requests are waiting for this request's memory,
    /// the time counts from its admission, so that a slow sender cannot hold the memory indefinitely.
    /// </summary>
    public long MidFrameSince => _lease is { IsContended: true } ? Volatile.Read(ref _admittedAt) : Volatile.Read(ref _midFrameSince);

    /// <summary>The invalid request length, if that is why <see cref="NextAsync"/> returned null.</summary>
    public int? BadLength { get; private set; }

    /// <summary>
    /// Returns the next request without its length prefix, valid until the next call. Returns null at the end of the stream or for an
    /// invalid length.
    /// </summary>
    /// <exception cref="IOException">The client reset the connection.</exception>
    public async ValueTask<ReadOnlyMemory<byte>?> NextAsync(CancellationToken cancellationToken)
    {
        Release();
        if (!await FillAsync(LengthBytes, isBegun: false, cancellationToken))
        {
            return null;
        }

        int length = BinaryPrimitives.ReadInt32BigEndian(_reusableBuffer.AsSpan(_from));
        if (length <= 0 || length > RequestBytesMax())
        {
            BadLength = length;
            return null;
        }

        _from += LengthBytes;
        if (!await FillAsync(Math.Min(length, sizeof(short)), isBegun: true, cancellationToken))
        {
            return null;
        }

        _ = BinaryPrimitives.TryReadInt16BigEndian(_reusableBuffer.AsSpan(_from), out short key);
        MemoryLease? lease = await AdmitAsync((ApiKey)key, length);
        Volatile.Write(ref _admittedAt, time.GetTimestamp());
        _lease = lease;
        bool isLarge = length > ReusableBufferBytes;
        if (!await (isLarge ? FillLargeAsync(length, cancellationToken) : FillAsync(length, isBegun: true, cancellationToken)))
        {
            return null;
        }

        if (isLarge)
        {
            return Memory!.Bytes.AsMemory(0, length);
        }

        _from += length;
        return _reusableBuffer.AsMemory(_from - length, length);
    }

    /// <summary>Returns the memory reservation of the request that was read last. The caller must dispose it.</summary>
    public MemoryLease? TakeLease() => Interlocked.Exchange(ref _lease, null);

    /// <summary>Releases the buffer and the memory lease of the last request.</summary>
    public void Release()
    {
        Memory?.LetGo();
        Memory = null;
        TakeLease()?.Dispose();
    }

    /// <summary>Buffers at least <paramref name="bytes"/> bytes. Returns false at the end of the stream.</summary>
    private async ValueTask<bool> FillAsync(int bytes, bool isBegun, CancellationToken cancellationToken)
    {
        if (_from == _to)
        {
            _from = _to = 0;
        }
        else if (_from + bytes > ReusableBufferBytes)
        {
            _reusableBuffer.AsSpan(_from, _to - _from).CopyTo(_reusableBuffer);
            (_from, _to) = (0, _to - _from);
        }

        while (_to - _from < bytes)
        {
            bool isMidFrame = isBegun || _to > _from;
            int missing = isMidFrame ? bytes - (_to - _from) : 0;
            int received = await ReceiveAsync(_reusableBuffer.AsMemory(_to), missing, cancellationToken);
            if (received == 0)
            {
                return false;
            }

            _to += received;
        }

        return true;
    }

    private async ValueTask<bool> FillLargeAsync(int length, CancellationToken cancellationToken)
    {
        int filled = _to - _from;
        Memory = new RequestMemory(Math.Min(length, Math.Max(FirstPieceBytes, _largestBytes)));
        _reusableBuffer.AsSpan(_from, filled).CopyTo(Memory.Bytes);
        _from = _to = 0;
        while (filled < length)
        {
            if (filled == Memory.Bytes.Length)
            {
                Memory.Grow(filled < BytePool.RetainedBytesMax ? Math.Min(filled * 2, length) : length);
            }

            int room = Math.Min(Memory.Bytes.Length, length) - filled;
            int received = await ReceiveAsync(Memory.Bytes.AsMemory(filled, room), length - filled, cancellationToken);
            if (received == 0)
            {
                return false;
            }

            filled += received;
        }

        _largestBytes = Math.Max(length, _largestBytes);
        return true;
    }

    /// <summary><paramref name="missing"/> is how many more bytes the current request has at least, or zero between requests.</summary>
    private async ValueTask<int> ReceiveAsync(Memory<byte> into, int missing, CancellationToken cancellationToken)
    {
        Volatile.Write(ref _midFrameSince, missing > 0 ? time.GetTimestamp() : IFrameIdleTarget.NotInFrame);
        int received = await input.ReadAsync(into, missing, cancellationToken);
        Volatile.Write(ref _midFrameSince, IFrameIdleTarget.NotInFrame);
        probe.BytesReceived(received);
        return received;
    }
}
