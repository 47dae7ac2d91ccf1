namespace Walrus.Testing.Faults;

/// <summary>One call that reached a <see cref="FaultFileSystem"/>; numbers start at 1.</summary>
internal readonly record struct IoCall(int Number, IoKind Kind, string Path)
{
    /// <inheritdoc/>
    public override string ToString() => $"#{Number} {Kind} {System.IO.Path.GetFileName(Path)}";
}

/// <summary>The kind of a file system call.</summary>
internal enum IoKind
{
    CreateDirectory,
    List,
    Open,
    Create,
    Delete,
    Rename,
    FlushDirectory,
    FreeBytes,
    Lock,
    OpenJournal,
    Allocate,
    Read,
    Write,
    PunchHole,
    Flush,
}

/// <summary>
/// The kind of a disk fault. Each applies only to the calls that can have it on a real disk (see <see cref="FaultPlan"/>).
/// </summary>
internal enum InjectedFault
{
    /// <summary>ENOSPC when creating, allocating, writing or renaming. A write is half done.</summary>
    DiskFull,

    /// <summary>EIO in any call. A write is half done, and a flush acts like <see cref="FlushFailure"/>.</summary>
    InputOutput,

    /// <summary>
    /// A flush of a file or directory fails. On a simulated disk, the unflushed writes stay readable but never become durable.
    /// </summary>
    FlushFailure,

    /// <summary>EMFILE in any call that needs a file descriptor.</summary>
    TooManyOpenFiles,
}
