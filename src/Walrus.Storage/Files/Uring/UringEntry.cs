using System.Runtime.InteropServices;

namespace Walrus.Storage.Files.Uring;

/// <summary>A submission queue entry (struct io_uring_sqe).</summary>
[StructLayout(LayoutKind.Sequential, Size = 64)]
internal struct UringEntry
{
    public byte Operation;
    public byte Flags;
    public ushort Priority;
    public int Descriptor;
    public ulong Offset;
    public ulong Address;
    public uint Length;
    public uint OperationFlags;
    public ulong UserData;
    public ushort BufferIndex;

    /// <summary>IORING_OP_FSYNC.</summary>
    public const byte Fsync = 3;

    /// <summary>IORING_OP_WRITE_FIXED: writes from a registered buffer.</summary>
    public const byte WriteFixed = 5;

    /// <summary>IORING_OP_WRITE (Linux 5.6): writes from an unregistered buffer.</summary>
    public const byte Write = 23;

    /// <summary>IOSQE_IO_LINK: the next entry starts when this one has succeeded in full, and is cancelled otherwise.</summary>
    public const byte LinkNext = 4;

    /// <summary>IORING_FSYNC_DATASYNC.</summary>
    public const uint DataOnly = 1;
}

/// <summary>A completion queue entry (struct io_uring_cqe). A negative result is -errno.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct UringCompletion
{
    public ulong UserData;
    public int Result;
    public uint Flags;
}
