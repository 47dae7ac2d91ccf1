using System.Buffers.Binary;

namespace Walrus.Cluster.Replication.Producers;

/// <summary>
/// Splits a producer snapshot into log records and reassembles it (docs/internals/formats/producers.md). A small snapshot is written as a
/// single record, which is also the encoding of format level 0. Incomplete snapshots are ignored.
/// </summary>
internal sealed class ProducerSnapshotChunks
{
    /// <summary>Chunk size of a producer state snapshot on disk.</summary>
    public const int PieceBytes = 256 * 1024;

    private const int WholeHeadBytes = sizeof(int); // segment

    private const int PieceHeadBytes =
        sizeof(int) // negated segment number
        + sizeof(int) // snapshot length
        + sizeof(int); // chunk position

    private SegmentNumber _segment;
    private byte[] _state = [];
    private int _filled;

    /// <summary>The last complete snapshot, or null.</summary>
    public (SegmentNumber Segment, byte[] State)? Last { get; private set; }

    /// <summary>Splits a snapshot into records of at most <paramref name="bytesMax"/> bytes.</summary>
    public static IEnumerable<byte[]> Cut(SegmentNumber segment, ReadOnlyMemory<byte> state, int bytesMax)
    {
        if (state.Length <= bytesMax - WholeHeadBytes)
        {
            byte[] whole = new byte[WholeHeadBytes + state.Length];
            BinaryPrimitives.WriteInt32LittleEndian(whole, segment.Value);
            state.CopyTo(whole.AsMemory(WholeHeadBytes));
            yield return whole;
            yield break;
        }

        for (int at = 0; at < state.Length; at += bytesMax - PieceHeadBytes)
        {
            ReadOnlyMemory<byte> part = state[at..Math.Min(state.Length, at + bytesMax - PieceHeadBytes)];
            byte[] piece = new byte[PieceHeadBytes + part.Length];
            BinaryPrimitives.WriteInt32LittleEndian(piece, -segment.Value);
            BinaryPrimitives.WriteInt32LittleEndian(piece.AsSpan(4), state.Length);
            BinaryPrimitives.WriteInt32LittleEndian(piece.AsSpan(8), at);
            part.CopyTo(piece.AsMemory(PieceHeadBytes));
            yield return piece;
        }
    }

    public void Add(ReadOnlySpan<byte> record)
    {
        int segment = record.Length < WholeHeadBytes ? 0 : BinaryPrimitives.ReadInt32LittleEndian(record);
        if (segment is >= 1 and <= SegmentNumber.ValueMax)
        {
            Last = (new SegmentNumber(segment), record[WholeHeadBytes..].ToArray());
            _filled = 0;
        }
        else if (segment is <= -1 and >= -SegmentNumber.ValueMax && record.Length > PieceHeadBytes)
        {
            AddPiece(
                new SegmentNumber(-segment),
                BinaryPrimitives.ReadInt32LittleEndian(record[4..]),
                BinaryPrimitives.ReadInt32LittleEndian(record[8..]),
                record[PieceHeadBytes..]);
        }
        else
        {
            _filled = 0;
        }
    }

    private void AddPiece(SegmentNumber segment, int bytes, int at, ReadOnlySpan<byte> piece)
    {
        if (at == 0 && bytes is > 0 and <= ProducerTableCodec.StateBytesMax)
        {
            (_segment, _state, _filled) = (segment, new byte[bytes], 0);
        }

        if (at != _filled || segment != _segment || bytes != _state.Length || piece.Length > bytes - at)
        {
            _filled = 0; // The snapshot's write was interrupted.
            _state = [];
            return;
        }

        piece.CopyTo(_state.AsSpan(at));
        _filled += piece.Length;
        if (_filled == bytes)
        {
            Last = (segment, _state);
            (_state, _filled) = ([], 0);
        }
    }
}
