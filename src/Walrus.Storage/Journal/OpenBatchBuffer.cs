using System.Buffers.Binary;
using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage.Journal;

/// <summary>
/// Lets the acknowledged entries of an open batch (one that later appends can still join) survive a process crash. Keeps an append-only
/// copy of the batch in the journal's file-backed write buffer (docs/internals/formats/journal.md):
/// <code>
/// | space for the final record | extent | extent | record with the first entry | later entries |
/// </code>
/// Each extent field holds the length and CRC of the copy. The two fields are updated alternately, so that one of them always covers all
/// acknowledged entries. Requires the journal write lock.
/// </summary>
internal sealed class OpenBatchBuffer(JournalStage stage)
{
    /// <summary>Maximum size of the record batch in which the journal's write buffer collects consecutive single-entry appends.</summary>
    public const int JournalOpenBatchBytesMax = 16 * 1024;

    /// <summary>The write buffer space needed for a record batch that appends can still join.</summary>
    public const int PlaceBytes = RecordAt + JournalOpenBatchBytesMax;

    private const int ExtentBytes = sizeof(int) + sizeof(uint);
    private const int ExtentsAt = JournalOpenBatchBytesMax;
    private const int RecordAt = ExtentsAt + (2 * ExtentBytes);

    private int _position;
    private int _bytes;
    private uint _crc;
    private int _turn;

    /// <summary>
    /// Rebuilds, from the write buffer file, a record batch that was still being filled when the process crashed. Returns a padded journal
    /// record, or an empty array if <paramref name="place"/> holds no batch for this journal file and position.
    /// </summary>
    public static byte[] Recover(ReadOnlySpan<byte> place, Generation generation, ChecksumSeed salt)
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
            header = header with
            {
                LastOffsetDelta = header.Count,
                Count = header.Count + 1,
                MaxTimestamp = time > header.MaxTimestamp ? time : header.MaxTimestamp,
            };
        }

        byte[] padded = new byte[RecordFrame.PaddedBytes(noted.Length)];
        Span<byte> record = padded.AsSpan(0, noted.Length);
        noted.CopyTo(record);
        header.Seal(record[RecordFrame.Bytes..]);
        RecordFrame.Write(record, RecordKind.Batch, frame.Partition, generation, frame.FlushedTo, salt);
        return padded;
    }

    /// <summary>
    /// Starts saving a new record batch that later appends can join, at journal position <paramref name="position"/>. The write buffer must
    /// have <see cref="PlaceBytes"/> bytes free.
    /// </summary>
    public void Begin(int position) => (_position, _bytes, _crc) = (position, 0, 0);

    /// <summary>
    /// Copies the bytes added to an unfinished batch since the last call into the file-backed write buffer, so that they survive a process
    /// crash. The first call must pass a complete journal record.
    /// </summary>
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

    /// <summary>
    /// Reads one of the two alternating length-and-CRC slots, and returns how many bytes of the unfinished batch it covers. Returns 0 if
    /// the CRC does not match.
    /// </summary>
    private static int CoveredBytes(ReadOnlySpan<byte> place, int turn)
    {
        ReadOnlySpan<byte> extent = place[ExtentAt(turn)..];
        int bytes = Math.Clamp(BinaryPrimitives.ReadInt32LittleEndian(extent), 0, JournalOpenBatchBytesMax);
        return Crc32C.Compute(place.Slice(RecordAt, bytes)) == BinaryPrimitives.ReadUInt32LittleEndian(extent[sizeof(int)..]) ? bytes : 0;
    }
}
