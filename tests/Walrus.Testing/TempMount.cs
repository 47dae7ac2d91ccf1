using System.Diagnostics;

namespace Walrus.Testing;

/// <summary>
/// A small file system of its own, mounted on a temporary directory: a disk that can really be full or read-only. Linux, as root.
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

    /// <summary>Where it is mounted.</summary>
    public string Path => _at.Path;

    /// <summary>
    /// Mounts a file system that needs no device, for example <c>tmpfs</c> with <c>size=1m</c>; null, with the reason, where that is not
    /// permitted (the caller skips its test).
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

    /// <summary>Where the bytes of the volume lie; null when it has no device.</summary>
    public string? Image => _image is null ? null : System.IO.Path.Combine(_image.Path, "volume");

    /// <summary>
    /// Mounts a new file system of <paramref name="type"/>, for example <c>btrfs</c>, in a file of <paramref name="bytes"/> bytes; null,
    /// with the reason, where that is not possible (the caller skips its test).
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

    /// <summary>
    /// Unmounts a volume in an image, calls <paramref name="change"/> with its path, and mounts it again: nothing of it is cached then.
    /// </summary>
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
    /// Unmounts; throws when this process still has a file on it open, which is a leak of the test. Others may for a moment, which is why
    /// it is unmounted lazily: a program that another test is just starting has copies of all that is open here until it runs.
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

    /// <summary>A file below a directory that this process has open or mapped.</summary>
    private static string? FindOpen(string directory) =>
        Directory.EnumerateFileSystemEntries("/proc/self/fd")
            .Select(open => new FileInfo(open).LinkTarget)
            .Concat(File.ReadLines("/proc/self/maps"))
            .FirstOrDefault(open => open?.Contains(directory, StringComparison.Ordinal) == true);

    /// <summary>Empty when the command succeeded.</summary>
    private static string Run(string command, params string[] arguments)
    {
        try
        {
            using Process process =
                Process.Start(new ProcessStartInfo(command, arguments) { UseShellExecute = false, RedirectStandardError = true })!;
            string error = process.StandardError.ReadToEnd();
            process.WaitForExit();
            return process.ExitCode == 0 ? string.Empty : $"{command}: exit code {process.ExitCode}: {error}";
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            return $"{command}: {e.Message}";
        }
    }
}
