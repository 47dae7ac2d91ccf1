using System.Diagnostics.CodeAnalysis;

namespace Walrus.Storage.Files.Uring;

/// <summary>Detects io_uring support by creating a ring.</summary>
internal static class UringSupport
{
    /// <summary>Creates a writer, or returns false with the reason.</summary>
    public static bool TryCreate([NotNullWhen(true)] out UringWriter? writer, out string refusal)
    {
        if (OperatingSystem.IsLinux())
        {
            return UringWriter.TryCreate(mayRegister: true, out writer, out refusal);
        }

        writer = null;
        refusal = "io_uring requires Linux";
        return false;
    }
}
