namespace Walrus.Storage.Files;

/// <summary>
/// A sequential output file with one background write in flight. Whole blocks use direct I/O if available. Owns both handles. Not
/// thread-safe.
/// </summary>
internal sealed class OutputFile(OsFile file, DirectWrites? direct) : IFile
{
    private WriteBehind? _behind;

    /// <inheritdoc/>
    public string Path => file.Path;

    /// <inheritdoc/>
    public long Length
    {
        get
        {
            FinishWrites();
            return file.Length;
        }
    }

    /// <inheritdoc/>
    public void Allocate(long length)
    {
        FinishWrites();
        file.Allocate(length);
    }

    /// <inheritdoc/>
    public int Read(long position, Span<byte> into)
    {
        FinishWrites();
        return file.Read(position, into);
    }

    /// <inheritdoc/>
    public void Write(long position, ReadOnlySpan<byte> bytes)
    {
        FinishWrites();
        file.Write(position, bytes);
    }

    /// <inheritdoc/>
    public void StartWrite(long position, AlignedBuffer buffer, int count)
    {
        _behind ??= new WriteBehind(WriteNow);
        _behind.Start(position, buffer, count);
    }

    /// <inheritdoc/>
    public void FinishWrites() => _behind?.Finish();

    /// <inheritdoc/>
    public bool PunchHole(long position, long bytes)
    {
        FinishWrites();
        return file.PunchHole(position, bytes);
    }

    /// <inheritdoc/>
    public void Flush()
    {
        FinishWrites();

        // Flushing one descriptor is enough: fdatasync covers the whole file, and direct writes have already reported their errors.
        file.Flush();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _behind?.Dispose();
        direct?.Dispose();
        file.Dispose();
    }

    private void WriteNow(long position, AlignedBuffer buffer, int count)
    {
        int done = 0;
        try
        {
            done = direct?.Write(position, buffer, count) ?? 0;
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            throw FileFaults.Translate(e, "write", Path);
        }

        if (done < count)
        {
            file.Write(position + done, buffer.Span[done..count]);
        }
    }
}
