using Walrus.Storage.Files.Backends;

namespace Walrus.Storage.Journal;

/// <summary>
/// The journal's circular write buffer, called the "stage" in identifiers. <see cref="JournalFile.Drain"/> copies its contents to the
/// journal file in bulk.
/// </summary>
/// <remarks>
/// <para>The buffer can be backed by a mapped file, so that its records survive a process crash. That file is never flushed, because the
/// first write to a page after a flush costs 2 to 6.5 µs (Linux 6.18, ext4). Recovery copies the records that the journal lacks from that
/// file. A record is valid only at its own position in its own journal file, so stale data is rejected.</para>
/// <para>A record is never split at the end of the buffer. It continues into an overflow area, whose bytes are also copied to the start of
/// the buffer.</para>
/// </remarks>
internal sealed unsafe class JournalStage : IDisposable
{
    /// <summary>Size of the journal write buffer. Must be a power of two. Sized to fit the L2 cache.</summary>
    public const int StageBytes = 1024 * 1024;

    /// <summary>The largest journal record that goes through the write buffer. Larger records are written directly to the file.</summary>
    public const int StagedRecordBytesMax = 64 * 1024;

    private readonly IJournalFile? _file;
    private readonly byte[]? _memory;
    private readonly byte* _bytes;
    private int _origin;

    /// <summary>
    /// Creates the journal's write buffer, taking ownership of an optional backing file of <see cref="FileBytes"/> bytes. Without that
    /// file, records must be copied to the journal file before they are acknowledged.
    /// </summary>
    public JournalStage(IJournalFile? file = null)
    {
        _file = file;
        if (file is not null && file.Memory != 0)
        {
            _bytes = (byte*)file.Memory;
            return;
        }

        // The array need not be zeroed: every byte is written before it is read, including record padding.
        _memory = GC.AllocateUninitializedArray<byte>((int)FileBytes, pinned: true);
        _bytes = (byte*)System.Runtime.InteropServices.Marshal.UnsafeAddrOfPinnedArrayElement(_memory, 0);
    }

    /// <summary>The size of the backing file.</summary>
    public static long FileBytes => StageBytes + StagedRecordBytesMax;

    /// <summary>True if the buffer is file-backed and survives a process crash.</summary>
    public bool IsFileBacked => _file is not null;

    /// <summary>
    /// Returns the part of the circular write buffer for a record at a journal position. The caller must ensure that the data previously
    /// there has been copied to the journal file.
    /// </summary>
    public Span<byte> Place(int position, int bytes) => new(_bytes + Index(position), bytes);

    /// <summary>
    /// Call after writing a record into the buffer. If the buffer is file-backed, the record survives a process crash from then on.
    /// </summary>
    public void Keep(int position, int bytes)
    {
        int at = Index(position);
        int over = at + bytes - StageBytes;
        if (over > 0)
        {
            new Span<byte>(_bytes + StageBytes, over).CopyTo(new Span<byte>(_bytes, over));
        }

        KeepBehind(position, 0, bytes);
    }

    /// <summary>
    /// Writes <paramref name="bytes"/> buffered bytes to the buffer's backing file, starting <paramref name="offset"/> bytes after journal
    /// position <paramref name="position"/>. Does nothing if there is no backing file or it is memory-mapped.
    /// </summary>
    public void KeepBehind(int position, int offset, int bytes)
    {
        if (_file is not null && _memory is not null)
        {
            _file.Write(Index(position) + offset, Place(position, offset + bytes)[offset..]);
        }
    }

    /// <summary>Returns contiguous buffered bytes, up to the wrap point. The caller must prevent overwriting and disposal.</summary>
    public ReadOnlySpan<byte> Piece(int position, int bytes)
    {
        int at = Index(position);
        return new ReadOnlySpan<byte>(_bytes + at, Math.Min(bytes, StageBytes - at));
    }

    /// <summary>Copies buffered bytes. The caller must check afterwards that they were not overwritten concurrently.</summary>
    /// <exception cref="ObjectDisposedException">The engine was closed.</exception>
    public void Copy(int position, Span<byte> into)
    {
        while (!into.IsEmpty)
        {
            int at = Index(position);
            int count = Math.Min(into.Length, StageBytes - at);
            if (_memory is null)
            {
                _file!.Read(at, into[..count]);
            }
            else
            {
                new ReadOnlySpan<byte>(_bytes + at, count).CopyTo(into);
            }

            position += count;
            into = into[count..];
        }
    }

    /// <summary>
    /// Rewinds an empty in-memory write buffer to its start, so that the next group commit does not wrap around and needs only one write.
    /// Requires the journal write lock.
    /// </summary>
    public void Restart(int position)
    {
        if (!IsFileBacked)
        {
            _origin = position;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _file?.Dispose();

    private int Index(int position) => (position - _origin) & (StageBytes - 1);
}
