using System.Text;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Records the fsync policy and OS boot ID of the last startup (docs/internals/formats/replication.md). Acknowledged writes are known to
/// have survived if each was flushed (<paramref name="IsEach"/>), the shutdown was clean, or the OS has not rebooted.
/// </summary>
internal sealed record BootMark(bool IsEach, string BootId)
{
    /// <summary>Maximum stored length of an OS boot id.</summary>
    public const int IdCharsMax = 64;

    private const byte Version = 1;

    /// <summary>The key under which the storage engine keeps the last startup's fsync policy and OS boot ID.</summary>
    public static ValueName Name { get; } = new("__seg.boot");

    /// <summary>Captures the fsync policy and OS boot ID of the current startup.</summary>
    public static BootMark Of(FsyncSchedule fsync, string bootId) =>
        new(fsync.IsEach, bootId.Length > IdCharsMax ? bootId[..IdCharsMax] : bootId);

    /// <summary>
    /// True if all writes acknowledged before this restart are known to have survived. False if no record of the previous startup exists.
    /// </summary>
    public static bool ProvesNoLoss(BootMark? before, bool wasClean, string bootId) =>
        before is not null
        && (before.IsEach || wasClean || (before.BootId.Length > 0 && string.Equals(before.BootId, bootId, StringComparison.Ordinal)));

    /// <summary>Encodes the version, the flush flag and the UTF-8 boot ID.</summary>
    public byte[] Encode() => [Version, IsEach ? (byte)1 : (byte)0, .. Encoding.UTF8.GetBytes(BootId)];

    /// <summary>Returns null if the value is missing or malformed.</summary>
    public static BootMark? TryDecode(ReadOnlyMemory<byte>? bytes) =>
        bytes is { Length: >= 2 } some && some.Span[0] == Version && some.Span[1] <= 1
            ? new BootMark(some.Span[1] == 1, Encoding.UTF8.GetString(some.Span[2..]))
            : null;
}
