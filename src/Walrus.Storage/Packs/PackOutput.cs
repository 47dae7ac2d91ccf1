using System.Runtime.InteropServices;
using Walrus.Storage.Files;
using Walrus.Storage.Files.Backends;
using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>
/// Double-buffered sequential output for a pack, in chunks of <see cref="WriteBytes"/>. Does not own the file and must be
/// disposed first. Unusable after an I/O error.
/// </summary>
internal sealed class PackOutput : IDisposable
{
    /// <summary>Size of each write to a pack file.</summary>
    public const int WriteBytes = 1024 * 1024;

    /// <summary>
    /// How many bytes of a pack (an immutable data file) are written between flushes. Otherwise a journal flush could have to wait until
    /// the disk has written the whole pack from its cache.
    /// </summary>
    public const int FlushBytes = 16 * WriteBytes;

    /// <summary>A piece of this size is still in the CPU cache when its checksum is computed.</summary>
    private const int CachedBytesMax = 256 * 1024;

    private readonly IFile _file;
    private readonly DirectIoMemory? _memory;
    private AlignedBuffer _filling;
    private AlignedBuffer _writing;
    private int _buffered;
    private long _written;
    private bool _isDisposed;

    /// <summary>Buffers the pack header.</summary>
    public PackOutput(IFile file, in PackHeader header)
    {
        _file = file;
        _memory = file is OutputFile ? new DirectIoMemory(2 * WriteBytes) : null;
        _filling = _memory?.Take(WriteBytes) ?? new(WriteBytes);
        _writing = _memory?.Take(WriteBytes) ?? new(WriteBytes);
        header.Write(_filling.Span);
        _buffered = PackHeader.Bytes;
    }

    /// <summary>The file position of the next byte to be added, counting bytes that are still buffered.</summary>
    public long Position => _written + _buffered;

    /// <summary>The file's path, for messages.</summary>
    public string Path => _file.Path;

    /// <summary>Buffers bytes and writes each full chunk.</summary>
    public void Add(ReadOnlySpan<byte> bytes)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        while (!bytes.IsEmpty)
        {
            int taken = Math.Min(bytes.Length, WriteBytes - _buffered);
            bytes[..taken].CopyTo(_filling.Span[_buffered..]);
            bytes = bytes[taken..];
            Advance(taken);
        }
    }

    /// <summary>Reads a range of a journal file straight into the buffers. Returns <paramref name="crc"/>, extended by the range.</summary>
    public uint AddFrom(IJournalFile source, long position, int bytes, uint crc)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        for (int done = 0; done < bytes;)
        {
            int taken = Math.Min(Math.Min(bytes - done, CachedBytesMax), WriteBytes - _buffered);
            Span<byte> piece = _filling.Span.Slice(_buffered, taken);
            source.Read(position + done, piece);
            crc = Crc32C.Append(crc, piece);
            done += taken;
            Advance(taken);
        }

        return crc;
    }

    /// <summary>Pads with zeros to the record alignment.</summary>
    public void Align()
    {
        ReadOnlySpan<byte> zeroes = [0, 0, 0, 0, 0, 0, 0, 0];
        Add(zeroes[..(int)(-Position & (RecordFrame.Alignment - 1))]);
    }

    /// <summary>Writes the indexes, footer and trailer, then flushes. Updates <paramref name="runs"/> with their index positions.</summary>
    public PackSummary End(List<PackRun> runs, List<PackIndexItem> index)
    {
        ReadOnlySpan<PackIndexItem> items = CollectionsMarshal.AsSpan(index);
        foreach (ref PackRun run in CollectionsMarshal.AsSpan(runs))
        {
            run = AddIndex(run, items[..run.IndexItems]);
            items = items[run.IndexItems..];
        }

        byte[] footer = PackFooter.Encode(runs);
        PackTrailer trailer = new(Position, footer.Length, Crc32C.Compute(footer));
        Add(footer);
        Span<byte> end = stackalloc byte[PackTrailer.Bytes];
        trailer.Write(end);
        Add(end);
        if (_written == 0)
        {
            _file.Write(0, _filling.Span[.._buffered]); // A single chunk does not justify starting the write-behind thread.
        }
        else if (_buffered > 0)
        {
            WriteBuffered();
        }

        _file.FinishWrites();
        _file.Flush();
        return new PackSummary(Position, trailer.FooterCrc, runs);
    }

    /// <summary>Waits for the write in flight, then frees the buffers.</summary>
    public void Dispose()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        try
        {
            _file.FinishWrites();
        }
        catch (StorageException)
        {
            // The caller has already seen this error, or is abandoning the file for another reason. Either way, the write has ended.
        }
        finally
        {
            _filling.Dispose();
            _writing.Dispose();
            _memory?.Dispose();
        }
    }

    /// <summary>
    /// Writes one partition's sparse index, and returns the partition's footer row with the index position and CRC filled in.
    /// </summary>
    private PackRun AddIndex(in PackRun run, ReadOnlySpan<PackIndexItem> items)
    {
        Span<byte> encoded = stackalloc byte[PackIndexItem.ItemBytes];
        long position = Position;
        uint crc = 0;
        foreach (ref readonly PackIndexItem item in items)
        {
            SpanWriter writer = new(encoded);
            item.Write(ref writer);
            crc = Crc32C.Append(crc, encoded);
            Add(encoded);
        }

        return run with { IndexPosition = position, IndexCrc = crc };
    }

    private void Advance(int bytes)
    {
        _buffered += bytes;
        if (_buffered == WriteBytes)
        {
            WriteBuffered();
        }
    }

    private void WriteBuffered()
    {
        // StartWrite waits for the other buffer's write to finish, so that buffer can be filled next.
        _file.StartWrite(_written, _filling, _buffered);
        (_filling, _writing) = (_writing, _filling);
        _written += _buffered;
        _buffered = 0;
        if (_written % FlushBytes == 0)
        {
            _file.FinishWrites();
            _file.Flush();
        }
    }
}
