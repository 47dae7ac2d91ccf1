using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using Walrus.Storage;

namespace Walrus.Node;

/// <summary>Explains why the data directory is not writable. In a container, neither the user nor the owner is obvious.</summary>
internal static class PermissionAdvice
{
    private const int CurrentDirectory = -100; // AT_FDCWD
    private const uint ModeAndOwners = 0x1A; // STATX_MODE | STATX_UID | STATX_GID

    /// <summary>Returns the text to append to a startup error. It is empty for other errors, and where the owner is unknown.</summary>
    public static string For(Exception problem, string dataDirectory)
    {
        try
        {
            return OperatingSystem.IsLinux()
                && problem is FileAccessException denied && denied.Message.EndsWith("permission denied", StringComparison.Ordinal)
                    ? Describe(Path.GetFullPath(denied.Path), Path.GetFullPath(dataDirectory))
                    : "";
        }
        catch (EntryPointNotFoundException)
        {
            return ""; // An old C library has no statx.
        }
    }

    [SupportedOSPlatform("linux")]
    private static string Describe(string? path, string data)
    {
        if (path is null)
        {
            return "";
        }

        if (GetStatus(CurrentDirectory, Encoding.UTF8.GetBytes(path + '\0'), flags: 0, ModeAndOwners, out FileStatus status) != 0)
        {
            return Describe(Path.GetDirectoryName(path), data);
        }

        uint user = GetUser();
        string fix = !Directory.Exists(data) ? $"Create {data} for user {user}, or choose another --data-dir."
            : status.User == user ? $"Run `chmod -R u+rwX {data}`, or check the SELinux label."
            : $"Run `chown -R {user}` on the data directory (for a bind mount, on the host), or run the node as its owner. "
                + $"A tmpfs needs the option uid={user}.";
        return $". The node runs as user {user} and group {GetGroup()}. {path} belongs to user {status.User} and group {status.Group}, "
            + $"with mode {Convert.ToString(status.Mode & 0xFFF, toBase: 8)}. {fix}";
    }

    [DllImport("libc", EntryPoint = "geteuid")]
    private static extern uint GetUser();

    [DllImport("libc", EntryPoint = "getegid")]
    private static extern uint GetGroup();

    [DllImport("libc", EntryPoint = "statx")]
    private static extern int GetStatus(int directory, byte[] path, int flags, uint fields, out FileStatus status);

    /// <summary>struct statx.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct FileStatus
    {
        [FieldOffset(20)]
        public uint User;

        [FieldOffset(24)]
        public uint Group;

        [FieldOffset(28)]
        public ushort Mode;
    }
}
