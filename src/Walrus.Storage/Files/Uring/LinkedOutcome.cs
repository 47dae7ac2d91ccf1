namespace Walrus.Storage.Files.Uring;

/// <summary>
/// The result of a linked io_uring write and fsync. <paramref name="Written"/> is the number of bytes known to be written.
/// </summary>
internal readonly record struct LinkedOutcome(LinkedEnd Kind, int Written, int Errno)
{
    private const int TryAgain = 11;
    private const int Canceled = 125;

    /// <summary>
    /// Combines the io_uring results of a write and its linked fsync. A null result means that the operation was never submitted, and a
    /// negative result is an errno. An fsync that did not run may be run now, but one that failed must not be retried.
    /// </summary>
    public static LinkedOutcome Of(int? write, int? flush, int count)
    {
        // A failed fsync takes precedence over the write's result.
        if (flush is < 0 and var failed && !NeverRan(-failed))
        {
            return new LinkedOutcome(LinkedEnd.FlushFailed, 0, -failed);
        }

        return write switch
        {
            null => new LinkedOutcome(LinkedEnd.Unfinished, 0, 0),
            < 0 when NeverRan(-write.Value) || IsRejected(-write.Value) => new LinkedOutcome(LinkedEnd.Unfinished, 0, 0),
            < 0 => new LinkedOutcome(LinkedEnd.WriteFailed, 0, -write.Value),
            _ when write < count || flush is null or < 0 => new LinkedOutcome(LinkedEnd.Unfinished, Math.Min(write.Value, count), 0),
            _ => new LinkedOutcome(LinkedEnd.Durable, count, 0),
        };
    }

    /// <summary>EINTR, EAGAIN and ECANCELED mean that the operation did not run.</summary>
    private static bool NeverRan(int errno) => errno is FileFaults.Interrupted or TryAgain or Canceled;

    /// <summary>True if the error means that the io_uring write is unsupported. pwrite may still work.</summary>
    private static bool IsRejected(int errno) => errno is FileFaults.InvalidArgument or FileFaults.NotSupported or FileFaults.NoSuchCall;
}

/// <summary>How a linked write and flush ended.</summary>
internal enum LinkedEnd
{
    /// <summary>All bytes were written and flushed.</summary>
    Durable,

    /// <summary>The caller must write the remaining bytes and flush with ordinary system calls.</summary>
    Unfinished,

    /// <summary>The write failed; there was no flush.</summary>
    WriteFailed,

    /// <summary>The fsync failed. It must not be retried, because the kernel may have dropped the unwritten pages.</summary>
    FlushFailed,
}
