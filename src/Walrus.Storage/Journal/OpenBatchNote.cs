using System.Buffers.Binary;
using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage.Journal;

/// <summary>
/// Keeps the acknowledged entries of a batch that is still open, so that a killed process loses none of them. The note stands in the stage, behind the room that
/// the batch's record may take when it is closed (docs/formats/journal.md):
/// <code>
/// | room for the record | extent | extent | the record as it was with its first entry | later entries |
/// </code>
/// Bytes are only added to it. An extent says how many count, with their checksum; the two are written in turns, so a kill at any moment leaves one that covers
/// all acknowledged entries. For the committer's role only.
/// </summary>
internal sealed class OpenBatchNote(JournalStage stage)
{
    /// <summary>Bytes of the stage, from the record's position on, that an open batch needs.</summary>
    public const int PlaceBytes = RecordAt + Limits.JournalOpenBatchBytesMax;

    private const int ExtentBytes = sizeof(int) + sizeof(uint);
    private const int ExtentsAt = Limits.JournalOpenBatchBytesMax;
    private const int RecordAt = ExtentsAt + (2 * ExtentBytes);

    private int _position;
    private int _bytes;
    private uint _crc;
    private int _turn;

    /// <summary>
    /// The record that a note in <paramref name="place"/> stands for, with its padding; empty when there is no whole note for this position. Total.
    /// </summary>
    /// <param name="place">The stage from the position on, at least <see cref="PlaceBytes"/>.</param>
    /// <param name="generation">The use of the journal file.</param>
    /// <param name="salt">That of the position.</param>
    public static byte[] Recover(ReadOnlySpan<byte> place, Generation generation, FrameSalt salt)
    {
        ReadOnlySpan<byte> noted = place.Slice(RecordAt, Math.Max(CoveredBytes(place, turn: 0), CoveredBytes(place, turn: 1)));
        if (RecordFrame.TryRead(noted, generation, salt, noted.Length, out FrameHeader frame) != FrameCheck.Good
            || !BatchHeader.TryRead(noted[RecordFrame.Bytes..], out BatchHeader header))
        {
            return [];
        }

        for (ReadOnlySpan<byte> rest = noted[frame.Length..]; RawEntry.TryTake(ref rest, out RawEntry entry);)
        {
            EntryTimestamp time = new(header.BaseTimestamp.UnixMilliseconds + entry.TimeDelta);
            header = header with { LastOffsetDelta = header.Count, Count = header.Count + 1, MaxTimestamp = time > header.MaxTimestamp ? time : header.MaxTimestamp };
        }

        byte[] padded = new byte[RecordFrame.PaddedBytes(noted.Length)];
        Span<byte> record = padded.AsSpan(0, noted.Length);
        noted.CopyTo(record);
        header.Seal(record[RecordFrame.Bytes..]);
        RecordFrame.Write(record, RecordKind.Batch, frame.Partition, generation, frame.FlushedTo, salt);
        return padded;
    }

    /// <summary>Begins the note of the record at <paramref name="position"/>, where the stage has <see cref="PlaceBytes"/> free.</summary>
    public void Begin(int position) => (_position, _bytes, _crc) = (position, 0, 0);

    /// <summary>Notes what <paramref name="record"/> has beyond the last call. At the first call it is a finished record.</summary>
    public void Extend(ReadOnlySpan<byte> record)
    {
        Span<byte> place = stage.Place(_position, PlaceBytes);
        ReadOnlySpan<byte> added = record[_bytes..];
        added.CopyTo(place[(RecordAt + _bytes)..]);
        stage.KeepBehind(_position, RecordAt + _bytes, added.Length);
        _bytes = record.Length;
        _crc = Crc32C.Append(_crc, added);
        _turn ^= 1;
        BinaryPrimitives.WriteInt32LittleEndian(place[ExtentAt(_turn)..], _bytes);
        BinaryPrimitives.WriteUInt32LittleEndian(place[(ExtentAt(_turn) + sizeof(int))..], _crc);
        stage.KeepBehind(_position, ExtentAt(_turn), ExtentBytes);
    }

    private static int ExtentAt(int turn) => ExtentsAt + (turn * ExtentBytes);

    /// <summary>How many bytes of the note one extent covers; none when its checksum is not theirs.</summary>
    private static int CoveredBytes(ReadOnlySpan<byte> place, int turn)
    {
        ReadOnlySpan<byte> extent = place[ExtentAt(turn)..];
        int bytes = Math.Clamp(BinaryPrimitives.ReadInt32LittleEndian(extent), 0, Limits.JournalOpenBatchBytesMax);
        return Crc32C.Compute(place.Slice(RecordAt, bytes)) == BinaryPrimitives.ReadUInt32LittleEndian(extent[sizeof(int)..]) ? bytes : 0;
    }
}
