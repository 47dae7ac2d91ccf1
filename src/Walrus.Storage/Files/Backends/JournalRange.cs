namespace Walrus.Storage.Files.Backends;

/// <summary>
/// The bounds check that all journal I/O backends share. A write beyond a memory map would crash the process or modify another file.
/// </summary>
internal static class JournalRange
{
    /// <summary>
    /// Throws <see cref="ArgumentOutOfRangeException"/> unless <paramref name="count"/> bytes at <paramref name="position"/> lie within the
    /// file.
    /// </summary>
    public static void Check(long position, int count, long length)
    {
        // length - count cannot overflow: length is not negative, and the subtraction runs only if count is at most length.
        if (position < 0 || count > length || position > length - count)
        {
            throw new ArgumentOutOfRangeException(
                nameof(position), $"{count} bytes at {position} are not within a journal file of {length} bytes.");
        }
    }

    /// <summary>Throws <see cref="StoreCorruptException"/> unless the file still has the length with which it was created.</summary>
    public static void CheckLength(string path, long actual, long expected)
    {
        if (actual != expected)
        {
            throw new StoreCorruptException(
                path, Math.Min(actual, expected), $"the file has {actual} bytes where {expected} are expected");
        }
    }
}
