using System.Globalization;

namespace Walrus.Storage.Files;

/// <summary>How far Linux itself reads ahead of a sequential reader on the disk below a directory.</summary>
internal static class KernelReadAhead
{
    private const string Mounts = "/proc/self/mountinfo";
    private const int DeviceField = 2;
    private const int MountPointField = 4;

    /// <summary>Bytes, as the disk is set up now (read_ahead_kb); null where that cannot be found out.</summary>
    public static long? BytesBelow(string directory)
    {
        try
        {
            return OperatingSystem.IsLinux() && FindDevice(File.ReadLines(Mounts), Path.GetFullPath(directory)) is { } device ? BytesOf(device, "/sys") : null;
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            return null; // A sandbox without /proc or /sys.
        }
    }

    /// <summary>
    /// Bytes for a device, "major:minor", as <paramref name="system"/> (/sys) has it: a disk, a partition of one, or a file system without a disk of its own.
    /// </summary>
    public static long? BytesOf(string device, string system)
    {
        // A partition's directory lies in that of its disk. "disk/.." would not lead there: .NET takes the dots out before the system follows the link.
        string disk = Path.Combine(system, "dev/block", device);
        string? above = Directory.Exists(disk) ? Path.GetDirectoryName(Directory.ResolveLinkTarget(disk, returnFinalTarget: true)?.FullName) : null;
        foreach (string place in (string[])[$"{disk}/queue", $"{above}/queue", Path.Combine(system, "class/bdi", device)])
        {
            string path = Path.Combine(place, "read_ahead_kb");
            if (File.Exists(path) && long.TryParse(File.ReadAllText(path).Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out long kib))
            {
                return kib * 1024;
            }
        }

        return null;
    }

    /// <summary>
    /// "major:minor" of what is mounted at <paramref name="directory"/> or nearest above, from lines as in man 5 proc_pid_mountinfo; null when no
    /// line says. The last of two mounts at one place hides the first.
    /// </summary>
    public static string? FindDevice(IEnumerable<string> mounts, string directory)
    {
        IEnumerable<string> nearestLast =
            from line in mounts
            let fields = line.Split(' ')
            where fields.Length > MountPointField
            let point = fields[MountPointField].Replace("\\040", " ", StringComparison.Ordinal)
            where IsAtOrAbove(point, directory)
            orderby point.Length
            select fields[DeviceField];
        return nearestLast.LastOrDefault();
    }

    private static bool IsAtOrAbove(string point, string directory) =>
        point == "/"
        || directory == point
        || (directory.Length > point.Length && directory[point.Length] == '/' && directory.StartsWith(point, StringComparison.Ordinal));
}
