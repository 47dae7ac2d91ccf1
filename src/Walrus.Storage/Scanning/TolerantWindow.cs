using Walrus.Storage.Files;

namespace Walrus.Storage.Scanning;

/// <summary>A buffered file reader that substitutes zeros for unreadable pages and counts them.</summary>
internal sealed class TolerantWindow(IReadOnlyFile file, long end, CancellationToken cancellation) : ByteWindow(Math.Min(end, file.Length))
{
    /// <summary>The number of bytes that failed with I/O errors.</summary>
    public long UnreadableBytes { get; private set; }

    /// <inheritdoc/>
    protected override int Read(long position, Span<byte> into)
    {
        cancellation.ThrowIfCancellationRequested();
        try
        {
            return file.Read(position, into);
        }
        catch (StorageException)
        {
            return ReadByPages(position, into);
        }
    }

    private int ReadByPages(long position, Span<byte> into)
    {
        int done = 0;
        while (done < into.Length)
        {
            int length = Math.Min(PageBytes - (int)((position + done) % PageBytes), into.Length - done);
            Span<byte> page = into.Slice(done, length);
            try
            {
                int read = file.Read(position + done, page);
                if (read < length)
                {
                    return done + read;
                }
            }
            catch (StorageException)
            {
                page.Clear();
                UnreadableBytes += length;
            }

            done += length;
        }

        return done;
    }
}
