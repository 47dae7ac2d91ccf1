using System.Runtime.InteropServices;
using Walrus.Storage.Files;
using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>
/// Collects a file's bytes and writes them in order, in pieces of <see cref="Limits.PackWriteBytes"/> at multiples of it; only the last piece
/// is shorter. One piece may be under way to the disk while the next is collected. Owns its buffers until disposed, which comes before the
/// file's disposal; the file stays the caller's. After an exception of the file it is of no more use.
/// </summary>
internal sealed class PackOutput : IDisposable
{
    private readonly IFile _file;
    private AlignedBuffer _filling = new(Limits.PackWriteBytes);
    private AlignedBuffer _writing = new(Limits.PackWriteBytes);
    private int _buffered;
    private long _written;
    private bool _isDisposed;

    /// <summary>Begins with the header.</summary>
    public PackOutput(IFile file, in PackHeader header)
    {
        _file = file;
        header.Write(_filling.Span);
        _buffered = PackHeader.Bytes;
    }

    /// <summary>Where the next byte goes.</summary>
    public long Position => _written + _buffered;

    /// <summary>The file's path, for messages.</summary>
    public string Path => _file.Path;

    /// <summary>Adds bytes; writes what is full.</summary>
    public void Add(ReadOnlySpan<byte> bytes)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        while (!bytes.IsEmpty)
        {
            int taken = Math.Min(bytes.Length, Limits.PackWriteBytes - _buffered);
            bytes[..taken].CopyTo(_filling.Span[_buffered..]);
            bytes = bytes[taken..];
            _buffered += taken;
            if (_buffered == Limits.PackWriteBytes)
            {
                WriteBuffered();
            }
        }
    }

    /// <summary>Adds zeroes up to the next record's place.</summary>
    public void Align()
    {
        ReadOnlySpan<byte> zeroes = [0, 0, 0, 0, 0, 0, 0, 0];
        Add(zeroes[..(int)(-Position & (RecordFrame.Alignment - 1))]);
    }

    /// <summary>
    /// Adds the indexes, footer and trailer, and makes the file durable. <paramref name="index"/> has the items of one run after another; the runs are told
    /// where theirs stand.
    /// </summary>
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
            _file.Write(0, _filling.Span[.._buffered]); // One piece is not worth the thread that writes behind the caller.
        }
        else if (_buffered > 0)
        {
            WriteBuffered();
        }

        _file.FinishWrites();
        _file.Flush();
        return new PackSummary(Position, trailer.FooterCrc, runs);
    }

    /// <summary>Frees the buffers, once nothing is under way from them.</summary>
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
            // Already thrown to the writer, or the file is abandoned for another reason. Either way the write is over.
        }
        finally
        {
            _filling.Dispose();
            _writing.Dispose();
        }
    }

    /// <summary>Adds the index of a run, and says in the run where it stands.</summary>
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

    private void WriteBuffered()
    {
        // Returns only once the write of the other buffer is over, so that one is free to be filled.
        _file.StartWrite(_written, _filling, _buffered);
        (_filling, _writing) = (_writing, _filling);
        _written += _buffered;
        _buffered = 0;
        if (_written % Limits.PackFlushBytes == 0)
        {
            _file.FinishWrites();
            _file.Flush();
        }
    }
}
