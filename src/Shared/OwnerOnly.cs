using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

// The broker and the CLI see the internals of both projects that compile this file.
#if OBJECT_STORAGE
namespace Walrus.ObjectStorage.Files;
#else
namespace Walrus;
#endif

/// <summary>Creates files and directories that other accounts cannot read. An existing one keeps its permissions.</summary>
internal static class OwnerOnly
{
    /// <summary>Creates a directory whose parent exists. On Windows, new files in it inherit its permissions.</summary>
    public static void CreateDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            new DirectoryInfo(path).Create(Restrict(new DirectorySecurity(), inheritance: "OICI"));
        }
        else
        {
            _ = Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
    }

    /// <summary>Opens or creates a file for unbuffered writing.</summary>
    public static FileStream OpenWrite(string path, FileMode mode, FileShare share = FileShare.Read)
    {
        if (!OperatingSystem.IsWindows())
        {
            FileStreamOptions options = new() { Mode = mode, Access = FileAccess.Write, Share = share, BufferSize = 0 };
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            return new FileStream(path, options);
        }

        FileStream file = new FileInfo(path)
            .Create(mode, FileSystemRights.Write, share, bufferSize: 1, FileOptions.None, Restrict(new FileSecurity(), inheritance: ""));
        file.Position = mode == FileMode.Append ? file.Length : 0;
        return file;
    }

    /// <summary>
    /// Replaces the inherited permissions with full access for SYSTEM, the administrators, the owner and this account. The last two differ
    /// in an elevated process, and on a network share that a service uses.
    /// </summary>
    [SupportedOSPlatform("windows")]
    private static T Restrict<T>(T security, string inheritance)
        where T : FileSystemSecurity
    {
        using WindowsIdentity identity = WindowsIdentity.GetCurrent();
        string[] accounts = ["SY", "BA", "S-1-3-4", identity.User!.Value];
        security.SetSecurityDescriptorSddlForm(
            "D:P" + string.Concat(accounts.Select(account => $"(A;{inheritance};FA;;;{account})")), AccessControlSections.Access);
        return security;
    }
}
