using Walrus.Storage.Files.Backends;
using Walrus.Storage.Format;

namespace Walrus.Storage.Journal;

/// <summary>
/// One file of the ring in one of its uses (a generation). Written by the committer only; read by any thread. A recycled file becomes a new
/// <see cref="JournalFile"/> over the same <see cref="IJournalFile"/>, so a reader that still holds the old one notices.
/// </summary>
/// <remarks>
/// <code>
/// 0 ............ Written ............ End ........ (the role's next record)
///   in the file          in the stage     being built in the stage
/// </code>
/// Draining moves <see cref="Written"/>; the role moves <see cref="End"/>, never more than a stage ahead.
/// </remarks>
internal sealed class JournalFile(IJournalFile file, Generation generation, int end, JournalStage? stage = null, PatientWrites? writes = null)
{
    private readonly Lock _drainGate = new();
    private readonly PatientWrites _writes = writes ?? new PatientWrites();
    private int _written = end;
    private int _end = end;
    private bool _isClosed;
    private bool _wasCut;

    /// <summary>The file itself. Holds the bytes below <see cref="Written"/>.</summary>
    public IJournalFile File { get; } = file;

    /// <summary>Which use of the file this is.</summary>
    public Generation Generation { get; } = generation;

    /// <summary>Past the last record that was written, a byte position in the file.</summary>
    public int End => Volatile.Read(ref _end);

    /// <summary>Past the last byte that has left the stage for the file.</summary>
    public int Written => Volatile.Read(ref _written);

    /// <summary><see cref="End"/> as a place in the whole journal.</summary>
    public JournalPosition EndPosition => new(Generation, End);

    /// <summary>Is told of each write. Null leaves writing back to the kernel and to flushes.</summary>
    public BehindWriter? WritesBehind { get; init; }

    /// <summary>Whether entries in it were taken back: it holds batches then that do not count.</summary>
    public bool WasCut
    {
        get => Volatile.Read(ref _wasCut);
        set => Volatile.Write(ref _wasCut, value);
    }

    /// <summary>The records in the file itself end here, and none stand in the stage. Under the drain's gate, or before the file is shared.</summary>
    public void EndAt(int position)
    {
        Volatile.Write(ref _written, position);
        Volatile.Write(ref _end, position);
    }

    /// <summary>Finished records stand in the stage up to <paramref name="end"/>. Under the committer's role.</summary>
    public void Publish(int end) => Volatile.Write(ref _end, end);

    /// <summary>
    /// Writes a finished record at the end, past the stage, and pads it; the caller has checked that it fits. On return the kernel has it. No reader sees a
    /// part of it as the journal's end.
    /// </summary>
    /// <param name="head">The record, or its beginning.</param>
    /// <param name="rest">What follows, when that lies elsewhere.</param>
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

    /// <summary>Writes to the file what stands in the stage. On return all that was published before the call is in the file. Thread-safe.</summary>
    /// <exception cref="StorageException">The file cannot be written.</exception>
    public void Drain()
    {
        if (Written != End)
        {
            DrainTo(pageBytes: 1);
            WritesBehind?.Notice(Written);
        }
    }

    /// <summary>The same, except for the last partial page: for callers that only need room. A page that is written twice goes to the disk twice.</summary>
    /// <remarks>It also sends the pages on their way to the disk. A second thread for that would wait for a core behind the appender and this one.</remarks>
    /// <exception cref="StorageException">The file cannot be written.</exception>
    public void DrainPages()
    {
        DrainTo(Limits.DirectIoBlockBytes);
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

                // Before the room is used again: a reader that finds other bytes there must find this, too.
                Interlocked.MemoryBarrier();
            }
        }
    }

    /// <summary>Waits for a drain under way; later ones do nothing.</summary>
    public void Close()
    {
        lock (_drainGate)
        {
            _isClosed = true;
        }
    }

    /// <summary>Copies bytes below <see cref="End"/>, wherever they are.</summary>
    /// <exception cref="ObjectDisposedException">The engine was closed, or the file removed from the ring.</exception>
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
    /// Writes the finished, padded records that follow the last one, and on return the whole file is durable. Nothing may be published that was
    /// not drained. A failure of the flush is final.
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
