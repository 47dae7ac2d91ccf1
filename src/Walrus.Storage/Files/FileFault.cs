namespace Walrus.Storage.Files;

/// <summary>A classified file system error and its OS error code.</summary>
internal readonly record struct FileFault(FileFaultKind Kind, int Code);

internal enum FileFaultKind
{
    Other,

    /// <summary>The volume or the quota is used up.</summary>
    DiskFull,

    PermissionDenied,

    /// <summary>Mounted read-only, perhaps by the kernel after an error.</summary>
    ReadOnly,

    /// <summary>The file, or a directory above it, is missing.</summary>
    NotFound,

    NotADirectory,

    IsADirectory,

    AlreadyExists,

    /// <summary>No file descriptor left, in the process or in the system.</summary>
    TooManyOpenFiles,

    /// <summary>The device failed.</summary>
    InputOutput,

    /// <summary>Another process or handle has locked the file.</summary>
    InUse,

    NameTooLong,

    /// <summary>The file exceeds the size limit of the file system or process.</summary>
    TooLarge,

    /// <summary>Out of kernel memory or address space.</summary>
    NoMemory,

    /// <summary>The file system does not support the operation.</summary>
    NotSupported,
}
