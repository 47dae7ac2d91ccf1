using System.Diagnostics.CodeAnalysis;

namespace Walrus.Storage.Files.Uring;

/// <summary>Detects io_uring support by creating a ring.</summary>
internal static class UringSupport
{
    /// <summary>Creates a writer, or returns false with the reason.</summary>
    public static bool TryCreate([NotNullWhen(true)] out UringWriter? writer, out string rejection)
    {
        if (OperatingSystem.IsLinux())
        {
            return UringWriter.TryCreate(mayRegister: true, out writer, out rejection);
        }

        writer = null;
        rejection = "io_uring requires Linux";
        return false;
    }
}
