using System.Diagnostics;

namespace Walrus.Testing.Processes;

public static class ProcessStarts
{
    /// <summary>Has the system end the process when this one ends, even by a crash. macOS cannot do that.</summary>
    public static ProcessStartInfo EndingWithParent(this ProcessStartInfo start)
    {
        if (OperatingSystem.IsLinux() || OperatingSystem.IsWindows())
        {
            start.KillOnParentExit = true;
        }

        return start;
    }
}
