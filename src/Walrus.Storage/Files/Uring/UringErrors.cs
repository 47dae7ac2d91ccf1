namespace Walrus.Storage.Files.Uring;

/// <summary>Describes and classifies io_uring errors.</summary>
internal static class UringErrors
{
    private const int NotPermitted = 1;
    private const int TryAgain = 11;
    private const int NoMemory = 12;
    private const int NoAccess = 13;
    private const int Busy = 16;

    /// <summary>Describes an io_uring_setup error for the log.</summary>
    public static string Of(int errno) => errno switch
    {
        FileFaults.NoSuchCall => "the kernel has no io_uring",
        NotPermitted or NoAccess => "io_uring is not permitted here (seccomp filter of a container, or sysctl kernel.io_uring_disabled)",
        NoMemory => "no memory for io_uring (ulimit -l)",
        23 or 24 => "too many open files for io_uring",
        _ => $"io_uring failed with errno {errno}",
    };

    /// <summary>True for errors after which io_uring_enter should be retried.</summary>
    public static bool IsPassing(int errno) => errno is FileFaults.Interrupted or TryAgain or Busy;
}
