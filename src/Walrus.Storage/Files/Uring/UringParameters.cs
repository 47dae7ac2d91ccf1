using System.Runtime.InteropServices;

namespace Walrus.Storage.Files.Uring;

/// <summary>The used fields of struct io_uring_params, including io_sqring_offsets (at 40) and io_cqring_offsets (at 80).</summary>
[StructLayout(LayoutKind.Explicit, Size = 120)]
internal struct UringParameters
{
    /// <summary>
    /// The io_uring features that this code requires: IORING_FEAT_SINGLE_MMAP (Linux 5.4), and IORING_FEAT_NODROP and
    /// IORING_FEAT_SUBMIT_STABLE (Linux 5.5).
    /// </summary>
    public const uint FeaturesNeeded = 1 | 2 | 4;

    [FieldOffset(0)] public uint SubmissionEntries;
    [FieldOffset(4)] public uint CompletionEntries;
    [FieldOffset(20)] public uint Features;
    [FieldOffset(40)] public uint SubmissionHead;
    [FieldOffset(44)] public uint SubmissionTail;
    [FieldOffset(48)] public uint SubmissionMask;
    [FieldOffset(64)] public uint SubmissionArray;
    [FieldOffset(80)] public uint CompletionHead;
    [FieldOffset(84)] public uint CompletionTail;
    [FieldOffset(88)] public uint CompletionMask;
    [FieldOffset(100)] public uint Completions;
}
