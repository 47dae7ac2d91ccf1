namespace Walrus.Storage.Files;

/// <summary>
/// Translates OS and .NET errors into storage exceptions. <see cref="Exception.HResult"/> holds errno on Unix and 0x8007xxxx on Windows.
/// </summary>
internal static class FileFaults
{
    /// <summary>EINTR: a signal interrupted the call before it did anything, so it can be retried.</summary>
    public const int Interrupted = 4;

    /// <summary>ENOTDIR.</summary>
    public const int NotADirectory = 20;

    /// <summary>EAGAIN on Linux.</summary>
    public const int WouldBlock = 11;

    /// <summary>EINVAL.</summary>
    public const int InvalidArgument = 22;

    /// <summary>ENOSYS on Linux: the kernel does not implement the system call, or a filter such as seccomp blocks it.</summary>
    public const int NoSuchCall = 38;

    /// <summary>EOPNOTSUPP on Linux: the file system does not support the operation.</summary>
    public const int NotSupported = 95;

    private const int Win32Facility = unchecked((int)0x80070000);
    private const int FacilityMask = unchecked((int)0xFFFF0000);

    /// <summary>
    /// True for a .NET I/O or access error that is not yet translated to a <see cref="StorageException"/>. False for programming errors.
    /// </summary>
    public static bool IsFault(Exception exception) => exception is (IOException or UnauthorizedAccessException) and not StorageException;

    /// <summary>
    /// Translates a .NET I/O error into a storage exception. <paramref name="operation"/> is the verb for the message, such as "open" in
    /// "Cannot open '…'".
    /// </summary>
    public static StorageException Translate(Exception exception, string operation, string path) =>
        Make(Classify(exception), operation, path, exception);

    /// <summary>Translates the errno of a failed libc call.</summary>
    public static StorageException FromErrno(int errno, string operation, string path) => Make(ClassifyErrno(errno), operation, path, null);

    /// <summary>Wraps any flush error in <see cref="FlushFailedException"/>, because a flush is never safe to retry.</summary>
    public static FlushFailedException FlushFailure(Exception exception, string path) =>
        new(path, Reason(Classify(exception), exception), exception);

    /// <summary>Translates the errno of a failed flush.</summary>
    public static FlushFailedException FlushFailure(int errno, string path) => new(path, Reason(ClassifyErrno(errno), null));

    public static FileFault Classify(Exception exception)
    {
        // Check the inner exception first: UnauthorizedAccessException stores the real errno, such as EROFS, there.
        FileFault byCode = exception.InnerException is { } inner ? ClassifyCode(inner.HResult) : default;
        if (byCode.Kind == FileFaultKind.Other)
        {
            byCode = ClassifyCode(exception.HResult);
        }

        return exception switch
        {
            _ when byCode.Kind != FileFaultKind.Other => byCode,
            FileNotFoundException or DirectoryNotFoundException => new FileFault(FileFaultKind.NotFound, byCode.Code),
            UnauthorizedAccessException => new FileFault(FileFaultKind.PermissionDenied, byCode.Code),
            PathTooLongException => new FileFault(FileFaultKind.NameTooLong, byCode.Code),
            _ => byCode,
        };
    }

    /// <summary>
    /// Classifies a Linux or macOS errno value. One table serves both systems, because the numbers that differ do not collide with other
    /// errors of file operations.
    /// </summary>
    public static FileFault ClassifyErrno(int errno) => new(
        errno switch
        {
            28 or 122 or 69 => FileFaultKind.DiskFull,       // ENOSPC, EDQUOT (Linux), EDQUOT (macOS)
            13 or 1 => FileFaultKind.PermissionDenied,       // EACCES, EPERM
            30 => FileFaultKind.ReadOnly,                    // EROFS
            2 => FileFaultKind.NotFound,                     // ENOENT
            NotADirectory => FileFaultKind.NotADirectory,    // ENOTDIR
            21 => FileFaultKind.IsADirectory,                // EISDIR
            17 => FileFaultKind.AlreadyExists,               // EEXIST
            24 or 23 => FileFaultKind.TooManyOpenFiles,      // EMFILE, ENFILE
            5 => FileFaultKind.InputOutput,                  // EIO
            11 or 35 => FileFaultKind.InUse,                 // EWOULDBLOCK (Linux), (macOS)
            36 or 63 => FileFaultKind.NameTooLong,           // ENAMETOOLONG (Linux), (macOS)
            27 => FileFaultKind.TooLarge,                    // EFBIG
            12 => FileFaultKind.NoMemory,                    // ENOMEM
            NotSupported or 102 => FileFaultKind.NotSupported, // EOPNOTSUPP (Linux), (macOS)
            _ => FileFaultKind.Other,
        },
        errno);

    private static FileFault ClassifyCode(int hresult)
    {
        if ((hresult & FacilityMask) == Win32Facility)
        {
            return ClassifyWin32(hresult & 0xFFFF);
        }

        return hresult > 0 ? ClassifyErrno(hresult) : new FileFault(FileFaultKind.Other, hresult);
    }

    private static FileFault ClassifyWin32(int code) => new(
        code switch
        {
            39 or 112 => FileFaultKind.DiskFull,             // ERROR_HANDLE_DISK_FULL, ERROR_DISK_FULL
            5 => FileFaultKind.PermissionDenied,             // ERROR_ACCESS_DENIED
            19 => FileFaultKind.ReadOnly,                    // ERROR_WRITE_PROTECT
            2 or 3 => FileFaultKind.NotFound,                // ERROR_FILE_NOT_FOUND, ERROR_PATH_NOT_FOUND
            80 or 183 => FileFaultKind.AlreadyExists,        // ERROR_FILE_EXISTS, ERROR_ALREADY_EXISTS
            4 => FileFaultKind.TooManyOpenFiles,             // ERROR_TOO_MANY_OPEN_FILES
            23 or 1117 => FileFaultKind.InputOutput,         // ERROR_CRC, ERROR_IO_DEVICE
            32 or 33 => FileFaultKind.InUse,                 // ERROR_SHARING_VIOLATION, ERROR_LOCK_VIOLATION
            206 => FileFaultKind.NameTooLong,                // ERROR_FILENAME_EXCED_RANGE
            _ => FileFaultKind.Other,
        },
        code);

    private static StorageException Make(FileFault fault, string operation, string path, Exception? inner) => fault.Kind switch
    {
        FileFaultKind.DiskFull => new DiskFullException(path, inner),
        FileFaultKind.TooManyOpenFiles or FileFaultKind.NoMemory or FileFaultKind.InUse =>
            new FileAccessException(operation, path, Reason(fault, inner), isTransient: true, inner),
        _ => new FileAccessException(operation, path, Reason(fault, inner), isTransient: false, inner),
    };

    private static string Reason(FileFault fault, Exception? inner) => fault.Kind switch
    {
        FileFaultKind.DiskFull => "no space left on the volume",
        FileFaultKind.PermissionDenied => "permission denied",
        FileFaultKind.ReadOnly => "read-only file system",
        FileFaultKind.NotFound => "no such file or directory",
        FileFaultKind.NotADirectory => "a path component is not a directory",
        FileFaultKind.IsADirectory => "it is a directory",
        FileFaultKind.AlreadyExists => "it exists already",
        FileFaultKind.TooManyOpenFiles => "too many open files; raise the limit (ulimit -n, LimitNOFILE= of the service)",
        FileFaultKind.InputOutput => "input/output error; check the disk",
        FileFaultKind.InUse => "another process has it open",
        FileFaultKind.NameTooLong => "the path is too long",
        FileFaultKind.TooLarge => "the file is larger than the file system or the limit (ulimit -f) allows",
        FileFaultKind.NoMemory => "out of memory",
        FileFaultKind.NotSupported => "the file system does not support this operation",
        _ => inner?.Message ?? $"error {fault.Code}",
    };
}
