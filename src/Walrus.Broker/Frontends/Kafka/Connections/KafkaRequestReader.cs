using System.Buffers.Binary;
using Walrus.Broker.Memory;
using Walrus.Broker.Network;
using Walrus.Broker.Telemetry;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Connections;

/// <summary>
/// Reads whole requests. Small ones come together into a buffer that the connection keeps; the rest of a large one is received to its end, and no further, into
/// memory that it has for itself, so that next to nothing is moved. Memory grows with what has come, not with what was announced.
/// </summary>
internal sealed class KafkaRequestReader(Stream input, TimeProvider time, ConnectionProbe probe)
{
    private const int LengthBytes = sizeof(int);
    private const int KeptBytes = 4 * 1024;
    private const int FirstPieceBytes = 64 * 1024;

    private readonly byte[] _kept = new byte[KeptBytes];
    private int _from;
    private int _to;
    private int _largestBytes;
    private volatile MemoryLease? _lease;
    private long _admittedAt;
    private long _midFrameSince = IFrameIdleTarget.NotInFrame;

    /// <summary>Returns the size limit. Called when a request's length arrives.</summary>
    public Func<int> RequestBytesMax { get; init; } = static () => KafkaLimits.RequestBytesMax;

    /// <summary>Awaited with a request's API and length before its body is received.</summary>
    public Func<ApiKey, int, ValueTask<MemoryLease?>> AdmitAsync { get; init; } = static (_, _) => default;

    /// <summary>What the request lies in, if it is a large one: batches in it may hold it.</summary>
    public RequestMemory? Memory { get; private set; }

    /// <summary>See <see cref="IFrameIdleTarget.MidFrameSince"/>. A trickle is no progress while others wait for the memory.</summary>
    public long MidFrameSince => _lease is { IsContended: true } ? Volatile.Read(ref _admittedAt) : Volatile.Read(ref _midFrameSince);

    /// <summary>The length that no request may have, after <see cref="NextAsync"/> gave null for it.</summary>
    public int? BadLength { get; private set; }

    /// <summary>
    /// The next request, without its length; good until the next call. Null when the client sends no more, or a length that no request may have.
    /// </summary>
    /// <exception cref="IOException">The client reset the connection.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<ReadOnlyMemory<byte>?> NextAsync(CancellationToken cancellationToken)
    {
        LetGo();
        if (!await FillAsync(LengthBytes, isBegun: false, cancellationToken))
        {
            return null;
        }

        int length = BinaryPrimitives.ReadInt32BigEndian(_kept.AsSpan(_from));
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

        _ = BinaryPrimitives.TryReadInt16BigEndian(_kept.AsSpan(_from), out short key);
        MemoryLease? lease = await AdmitAsync((ApiKey)key, length);
        Volatile.Write(ref _admittedAt, time.GetTimestamp());
        _lease = lease;
        bool isLarge = length > KeptBytes;
        if (!await (isLarge ? FillLargeAsync(length, cancellationToken) : FillAsync(length, isBegun: true, cancellationToken)))
        {
            return null;
        }

        if (isLarge)
        {
            return Memory!.Bytes.AsMemory(0, length);
        }

        _from += length;
        return _kept.AsMemory(_from - length, length);
    }

    /// <summary>Transfers the last request's share of the memory budget to the caller.</summary>
    public MemoryLease? TakeLease() => Interlocked.Exchange(ref _lease, null);

    /// <summary>The request that <see cref="NextAsync"/> gave last is looked at no more.</summary>
    public void LetGo()
    {
        Memory?.LetGo();
        Memory = null;
        TakeLease()?.Dispose();
    }

    /// <summary>Has at least <paramref name="bytes"/> in the kept buffer; false when the client sends no more.</summary>
    private async ValueTask<bool> FillAsync(int bytes, bool isBegun, CancellationToken cancellationToken)
    {
        if (_from == _to)
        {
            _from = _to = 0;
        }
        else if (_from + bytes > KeptBytes)
        {
            _kept.AsSpan(_from, _to - _from).CopyTo(_kept);
            (_from, _to) = (0, _to - _from);
        }

        while (_to - _from < bytes)
        {
            int received = await ReceiveAsync(_kept.AsMemory(_to), isBegun || _to > _from, cancellationToken);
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
        _kept.AsSpan(_from, filled).CopyTo(Memory.Bytes);
        _from = _to = 0;
        while (filled < length)
        {
            if (filled == Memory.Bytes.Length)
            {
                Memory.Grow((int)Math.Min(filled * 2L, length));
            }

            int received = await ReceiveAsync(Memory.Bytes.AsMemory(filled, Math.Min(Memory.Bytes.Length, length) - filled), isBegun: true, cancellationToken);
            if (received == 0)
            {
                return false;
            }

            filled += received;
        }

        _largestBytes = Math.Max(length, _largestBytes);
        return true;
    }

    private async ValueTask<int> ReceiveAsync(Memory<byte> into, bool isBegun, CancellationToken cancellationToken)
    {
        Volatile.Write(ref _midFrameSince, isBegun ? time.GetTimestamp() : IFrameIdleTarget.NotInFrame);
        int received = await input.ReadAsync(into, cancellationToken);
        Volatile.Write(ref _midFrameSince, IFrameIdleTarget.NotInFrame);
        probe.BytesReceived(received);
        return received;
    }
}
