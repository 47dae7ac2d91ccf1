using System.Diagnostics;

namespace Walrus.Testing;

/// <summary>
/// A small file system that is mounted on a temporary directory, so it can really be full or read-only. Needs Linux and root.
/// </summary>
public sealed class TempMount : IDisposable
{
    private readonly TempDirectory _at;

    private readonly TempDirectory? _image;

    private TempMount(TempDirectory at, TempDirectory? image = null)
    {
        _at = at;
        _image = image;
    }

    /// <summary>The mount point.</summary>
    public string Path => _at.Path;

    /// <summary>
    /// Mounts a file system that needs no device, such as <c>tmpfs</c> with <c>size=1m</c>. Returns null and a reason if that is not
    /// permitted, so that the caller can skip its test.
    /// </summary>
    public static TempMount? TryCreate(string type, string options, out string reason)
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
        {
            reason = "mounting needs Linux and root";
            return null;
        }

        TempDirectory at = new();
        reason = Run("mount", "-t", type, "-o", options, type, at.Path);
        if (reason.Length > 0)
        {
            at.Dispose();
            return null;
        }

        return new TempMount(at);
    }

    /// <summary>The path of the image file, or null if the file system has no device.</summary>
    public string? Image => _image is null ? null : System.IO.Path.Combine(_image.Path, "volume");

    /// <summary>
    /// Mounts a new file system of <paramref name="type"/>, such as <c>btrfs</c>, in a file of <paramref name="bytes"/> bytes. Returns null
    /// and a reason if that is not possible, so that the caller can skip its test.
    /// </summary>
    public static TempMount? TryCreateOnImage(string type, long bytes, out string reason)
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
        {
            reason = "mounting needs Linux and root";
            return null;
        }

        TempMount mount = new(new TempDirectory(), new TempDirectory());
        using (FileStream image = File.Create(mount.Image!))
        {
            image.SetLength(bytes);
        }

        reason = Run($"mkfs.{type}", "-q", mount.Image!);
        reason = reason.Length > 0 ? reason : Run("mount", "-o", "loop", mount.Image!, mount.Path);
        if (reason.Length == 0)
        {
            return mount;
        }

        mount._at.Dispose();
        mount._image!.Dispose();
        return null;
    }

    /// <summary>Unmounts an image, calls <paramref name="change"/> with its path, and mounts it again with an empty cache.</summary>
    public void Change(Action<string> change)
    {
        string error = Run("umount", Path);
        if (error.Length == 0)
        {
            change(Image!);
            error = Run("mount", "-o", "loop", Image!, Path);
        }

        if (error.Length > 0)
        {
            throw new InvalidOperationException(error);
        }
    }

    /// <summary>Mounts it again with other options, for example <c>ro</c>.</summary>
    public void Remount(string options)
    {
        string error = Run("mount", "-o", "remount," + options, Path);
        if (error.Length > 0)
        {
            throw new InvalidOperationException(error);
        }
    }

    /// <summary>
    /// Unmounts the file system. Throws if this process still has a file open on it, which is a leak in the test. The unmount is lazy,
    /// because a process that another test is starting briefly has copies of all file descriptors.
    /// </summary>
    public void Dispose()
    {
        string? leak = FindOpen($"{Path}/");
        string error = Run("umount", "-l", Path);
        if (error.Length > 0 || leak is not null)
        {
            throw new InvalidOperationException(error.Length > 0 ? error : $"{leak} is still open");
        }

        _at.Dispose();
        _image?.Dispose();
    }

    /// <summary>Returns a file below a directory that this process has open or mapped, or null.</summary>
    private static string? FindOpen(string directory) =>
        Directory.EnumerateFileSystemEntries("/proc/self/fd")
            .Select(open => new FileInfo(open).LinkTarget)
            .Concat(File.ReadLines("/proc/self/maps"))
            .FirstOrDefault(open => open?.Contains(directory, StringComparison.Ordinal) == true);

    /// <summary>Returns the error, or an empty string if the command succeeded.</summary>
    private static string Run(string command, params string[] arguments)
    {
        try
        {
            ProcessTextOutput result = Process.RunAndCaptureText(command, arguments);
            int code = result.ExitStatus.ExitCode;
            return code == 0 ? string.Empty : $"{command}: exit code {code}: {result.StandardError}";
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            return $"{command}: {e.Message}";
        }
    }
}
