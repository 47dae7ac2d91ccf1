using Walrus.Storage.Files;
using Walrus.Storage.Recovery;

namespace Walrus.Storage.Inspection;

/// <summary>
/// Inspection's window on the bytes below <paramref name="end"/>, or the file's end if that comes first. Bytes that the disk can not read are zeroes here and
/// are counted: a scan goes on behind them. Moving the window throws once <paramref name="cancellation"/> is cancelled.
/// </summary>
internal sealed class TolerantWindow(IFile file, long end, CancellationToken cancellation) : ByteWindow(Math.Min(end, file.Length))
{
    /// <summary>Bytes that the disk did not give.</summary>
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
