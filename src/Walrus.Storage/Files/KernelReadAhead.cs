using System.Globalization;

namespace Walrus.Storage.Files;

/// <summary>Reads the Linux read-ahead setting of a directory's block device.</summary>
internal static class KernelReadAhead
{
    private const string Mounts = "/proc/self/mountinfo";
    private const int DeviceField = 2;
    private const int MountPointField = 4;

    /// <summary>Returns read_ahead_kb in bytes, or null if unavailable.</summary>
    public static long? BytesBelow(string directory)
    {
        try
        {
            return OperatingSystem.IsLinux() && FindDevice(File.ReadLines(Mounts), Path.GetFullPath(directory)) is { } device
                ? BytesOf(device, "/sys")
                : null;
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            return null; // A sandbox without /proc or /sys.
        }
    }

    /// <summary>Reads the setting for a "major:minor" device from the sysfs root <paramref name="system"/>.</summary>
    public static long? BytesOf(string device, string system)
    {
        // A disk partition uses the read-ahead setting of its parent disk. Resolve the sysfs symlink before going to the parent, because
        // .NET removes ".." from paths without following links.
        string disk = Path.Combine(system, "dev/block", device);
        string? above = Directory.Exists(disk)
            ? Path.GetDirectoryName(Directory.ResolveLinkTarget(disk, returnFinalTarget: true)?.FullName)
            : null;
        foreach (string place in (string[])[$"{disk}/queue", $"{above}/queue", Path.Combine(system, "class/bdi", device)])
        {
            string path = Path.Combine(place, "read_ahead_kb");
            if (File.Exists(path)
                && long.TryParse(File.ReadAllText(path).Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out long kib))
            {
                return kib * 1024;
            }
        }

        return null;
    }

    /// <summary>Finds the directory's "major:minor" device in mountinfo lines, or returns null. Later mounts hide earlier ones.</summary>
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
