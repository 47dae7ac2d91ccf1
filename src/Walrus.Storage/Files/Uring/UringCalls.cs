using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Storage.Files.Uring;

/// <summary>
/// The io_uring system calls (man 7 io_uring), invoked through libc's syscall(2). Their numbers are the same on all CPU architectures that
/// .NET supports. On failure, a call returns -1 and leaves errno in <see cref="Marshal.GetLastPInvokeError"/>. Requires a 64-bit process.
/// </summary>
[SupportedOSPlatform("linux")]
internal static unsafe partial class UringCalls
{
    /// <summary>mmap: PROT_READ and PROT_WRITE.</summary>
    public const int ReadWrite = 3;

    /// <summary>mmap: MAP_SHARED and MAP_POPULATE.</summary>
    public const int SharedPopulated = 0x8001;

    /// <summary>
    /// IORING_OFF_SQ_RING: the mmap offset of the submission ring. With IORING_FEAT_SINGLE_MMAP, it also maps the completion ring.
    /// </summary>
    public const long RingsOffset = 0;

    /// <summary>IORING_OFF_SQES: the mmap offset of the submission entries.</summary>
    public const long EntriesOffset = 0x10000000;

    private const int SetupNumber = 425;
    private const int EnterNumber = 426;
    private const int RegisterNumber = 427;

    /// <summary>io_uring_enter: IORING_ENTER_GETEVENTS, to wait for completions.</summary>
    private const int GetEvents = 1;

    /// <summary>io_uring_register: IORING_REGISTER_BUFFERS.</summary>
    private const int RegisterBuffers = 0;

    /// <summary>io_uring_setup(2). Returns the ring's file descriptor, which has close-on-exec set.</summary>
    public static int Setup(uint entries, UringParameters* parameters) =>
        (int)Call(SetupNumber, (nint)entries, (nint)parameters, 0, 0, 0, 0);

    /// <summary>
    /// io_uring_enter(2). Submits entries, then waits for completions. Returns the number of entries submitted. Returns -1 only if none was
    /// submitted.
    /// </summary>
    public static int Enter(SafeFileHandle ring, uint submit, uint wait) =>
        (int)Call(EnterNumber, ring.DangerousGetHandle(), (nint)submit, (nint)wait, GetEvents, 0, 0);

    /// <summary>
    /// io_uring_register(2). Registers one fixed buffer at index 0. The kernel pins the buffer's pages until the ring is closed.
    /// </summary>
    public static int RegisterBuffer(SafeFileHandle ring, LibC.Vector* buffer) =>
        (int)Call(RegisterNumber, ring.DangerousGetHandle(), RegisterBuffers, (nint)buffer, 1, 0, 0);

    /// <summary>mmap(2). Returns -1 on failure.</summary>
    [LibraryImport("libc", EntryPoint = "mmap", SetLastError = true)]
    public static partial nint Map(nint address, nuint bytes, int protection, int flags, SafeFileHandle file, long offset);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial nint Call(nint number, nint first, nint second, nint third, nint fourth, nint fifth, nint sixth);
}
