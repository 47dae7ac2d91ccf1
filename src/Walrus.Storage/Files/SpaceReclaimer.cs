namespace Walrus.Storage.Files;

/// <summary>
/// Frees disk space in small steps. A file system that discards freed blocks keeps the disk busy in proportion to their size, and
/// journal flushes wait behind that. Not thread-safe.
/// </summary>
/// <param name="files">The file system.</param>
/// <param name="isUrgent">Returns true if the rest must be freed at once.</param>
/// <param name="afterStep">Runs after each step, and may block.</param>
internal sealed class SpaceReclaimer(IFileSystem files, Func<bool> isUrgent, Action afterStep)
{
    public const int StepBytes = 1024 * 1024;

    private long _bytesInStep;

    /// <summary>Deallocates a range. Returns false if the file system does not support holes.</summary>
    public bool PunchHole(IFile file, long position, long bytes)
    {
        long end = position + bytes;
        while (position < end && !isUrgent())
        {
            // Steps end at aligned positions, because a block that two holes share stays allocated.
            long next = Math.Min(end, ((position / StepBytes) + 1) * StepBytes);
            if (!file.PunchHole(position, next - position))
            {
                return false;
            }

            _bytesInStep += next - position;
            position = next;
            if (_bytesInStep >= StepBytes)
            {
                _bytesInStep -= StepBytes;
                file.Flush(); // A journaling file system would otherwise discard the blocks of many steps in one commit.
                afterStep();
            }
        }

        return position == end || file.PunchHole(position, end - position);
    }

    /// <summary>
    /// Deletes a file, and frees its first <paramref name="bytes"/> bytes in steps. A read in flight may see zeros there. Truncating the
    /// file instead would crash a reader that has mapped it.
    /// </summary>
    public void Delete(string path, long bytes)
    {
        using IFile? file = bytes > StepBytes ? TryOpen(path) : null;
        files.Delete(path);

        // A hard link, as in a copy of the store, must keep its data.
        if (file is not { IsUnlinked: true })
        {
            return;
        }

        // The name is durably gone before the first hole, so a power loss cannot bring back a damaged file.
        files.FlushDirectory(Path.GetDirectoryName(path)!);
        try
        {
            _ = PunchHole(file, 0, bytes);
        }
        catch (StorageException)
        {
            // Closing the file frees the rest.
        }
    }

    private IFile? TryOpen(string path)
    {
        try
        {
            return files.Open(path, FileOpening.Existing);
        }
        catch (StorageException)
        {
            return null; // Deletion must work without a free file descriptor too.
        }
    }
}
