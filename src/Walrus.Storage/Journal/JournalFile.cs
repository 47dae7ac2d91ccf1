using Walrus.Storage.Files;
using Walrus.Storage.Files.Backends;
using Walrus.Storage.Format;

namespace Walrus.Storage.Journal;

/// <summary>
/// A journal file during one use, which its generation (sequence number) identifies. A recycled file gets a new instance. Single writer,
/// concurrent readers.
/// </summary>
/// <remarks>
/// Bytes below <see cref="Written"/> are in the file. Bytes from there to <see cref="End"/> are in the write buffer
/// (<see cref="JournalStage"/>).
/// </remarks>
internal sealed class JournalFile(
    IJournalFile file, Generation generation, int end, JournalStage? stage = null, DiskFullRetryWriter? writes = null)
{
    private readonly Lock _drainGate = new();
    private readonly DiskFullRetryWriter _writes = writes ?? new DiskFullRetryWriter();
    private int _written = end;
    private int _end = end;
    private bool _isClosed;
    private bool _wasCut;
    private int _flushes;
    private long _fullAt = long.MaxValue;

    public IJournalFile File { get; } = file;

    public Generation Generation { get; } = generation;

    /// <summary>The byte position after the last record.</summary>
    public int End => Volatile.Read(ref _end);

    /// <summary>The end of the bytes copied from the write buffer to the file.</summary>
    public int Written => Volatile.Read(ref _written);

    /// <summary>The end of this file's records as a journal-wide position: the file's sequence number and <see cref="End"/>.</summary>
    public JournalPosition EndPosition => new(Generation, End);

    /// <summary>Paces writeback. If null, the kernel decides when to write.</summary>
    public WritebackPacer? WritesBehind { get; init; }

    /// <summary>
    /// True if a log truncation removed entries whose bytes are still in this journal file. Archiving then copies the remaining entries to
    /// a new file instead of keeping this one.
    /// </summary>
    public bool WasCut
    {
        get => Volatile.Read(ref _wasCut);
        set => Volatile.Write(ref _wasCut, value);
    }

    /// <summary>The timestamp at which this file became the active one. Null if an earlier process wrote it.</summary>
    public long? StartedAt { get; init; }

    /// <summary>Returns how this file was written, or null if an earlier process wrote it. Thread-safe.</summary>
    public JournalLoad? MeasureLoad(TimeProvider time)
    {
        if (StartedAt is not { } start)
        {
            return null;
        }

        long until = Math.Min(time.GetTimestamp(), Volatile.Read(ref _fullAt));
        return new JournalLoad(File.Length, End, Volatile.Read(ref _flushes), time.GetElapsedTime(start, until));
    }

    public void CountFlush() => Interlocked.Increment(ref _flushes);

    public void MarkFull(long timestamp) => Volatile.Write(ref _fullAt, timestamp);

    /// <summary>
    /// Sets the file's end position. No records may be buffered. Once other threads can see the file, the caller must hold
    /// <see cref="_drainGate"/>.
    /// </summary>
    public void EndAt(int position)
    {
        Volatile.Write(ref _written, position);
        Volatile.Write(ref _end, position);
    }

    /// <summary>
    /// Advances the file's end to byte position <paramref name="end"/>, which makes the records buffered before it readable. Requires the
    /// journal write lock.
    /// </summary>
    public void Publish(int end) => Volatile.Write(ref _end, end);

    /// <summary>
    /// Appends a record, given in up to two parts, directly to the file and pads it. The caller must have checked that it fits.
    /// </summary>
    public void Append(ReadOnlySpan<byte> head, ReadOnlySpan<byte> rest = default)
    {
        Drain();
        lock (_drainGate)
        {
            int at = _end;
            int length = head.Length + rest.Length;
            int next = at + RecordFrame.PaddedBytes(length);
            ReadOnlySpan<byte> zeroes = [0, 0, 0, 0, 0, 0, 0, 0];
            _writes.Write(File, at, head);
            _writes.Write(File, at + head.Length, rest);
            _writes.Write(File, at + length, zeroes[..(next - at - length)]);
            EndAt(next);
            WritesBehind?.Notice(_written);
        }
    }

    /// <summary>Writes all published records from the write buffer to the file. Thread-safe.</summary>
    /// <exception cref="StorageException">The file cannot be written.</exception>
    public void Drain()
    {
        if (Written != End)
        {
            DrainTo(pageBytes: 1);
            WritesBehind?.Notice(Written);
        }
    }

    /// <summary>
    /// Copies buffered records to the journal file and starts their writeback. Copies whole pages only, to avoid writing a page twice.
    /// </summary>
    /// <exception cref="StorageException">The file cannot be written.</exception>
    public void DrainPages()
    {
        DrainTo(AlignedBuffer.DirectIoBlockBytes);
        WritesBehind?.BeginPieces();
    }

    private void DrainTo(int pageBytes)
    {
        lock (_drainGate)
        {
            int to = _isClosed ? _written : End & -pageBytes;
            int at = _written;
            while (at < to)
            {
                ReadOnlySpan<byte> piece = stage!.Piece(at, to - at);
                _writes.Write(File, at, piece);
                at += piece.Length;
                Volatile.Write(ref _written, at);

                // Readers must see the new position before the buffer space is reused.
                Interlocked.MemoryBarrier();
            }
        }
    }

    /// <summary>Waits for any copy from the write buffer to this file that is in progress, and prevents further copies.</summary>
    public void Close()
    {
        lock (_drainGate)
        {
            _isClosed = true;
        }
    }

    /// <summary>Reads bytes below <see cref="End"/> from the file or the write buffer.</summary>
    /// <exception cref="ObjectDisposedException">The engine was closed, or the file was archived and closed.</exception>
    public void Read(int position, Span<byte> into)
    {
        while (true)
        {
            int inFile = Math.Clamp(Written - position, 0, into.Length);
            if (inFile == into.Length)
            {
                File.Read(position, into);
                return;
            }

            stage!.Copy(position + inFile, into[inFile..]);
            Interlocked.MemoryBarrier();
            if (Written <= position + inFile)
            {
                if (inFile > 0)
                {
                    File.Read(position, into[..inFile]);
                }

                return;
            }
        }
    }

    /// <summary>
    /// Appends padded records and flushes the file. All earlier records must already have been copied from the write buffer to the file. A
    /// flush failure is fatal.
    /// </summary>
    public void AppendAndFlush(ReadOnlySpan<byte> records)
    {
        lock (_drainGate)
        {
            int at = _written;
            File.WriteAndFlush(at, records);
            EndAt(at + records.Length);
        }
    }
}
