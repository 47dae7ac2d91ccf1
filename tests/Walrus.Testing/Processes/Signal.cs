using System.Runtime.InteropServices;

namespace Walrus.Testing.Processes;

/// <summary>Signals of Linux, by their numbers.</summary>
public enum Signal
{
    /// <summary>SIGHUP.</summary>
    HangUp = 1,

    /// <summary>SIGINT: Ctrl-C.</summary>
    Interrupt = 2,

    /// <summary>SIGQUIT.</summary>
    Quit = 3,

    /// <summary>SIGKILL.</summary>
    Kill = 9,

    /// <summary>SIGTERM, which supervisors send.</summary>
    Terminate = 15,

    /// <summary>SIGCONT, which resumes a stopped process.</summary>
    Continue = 18,

    /// <summary>SIGSTOP. The process cannot detect the pause, and its connections stay open.</summary>
    Stop = 19,
}

/// <summary>Signals for child processes.</summary>
public static partial class Signals
{
    /// <summary>Sends a signal, and returns when the kernel has accepted it.</summary>
    public static void Send(int processId, Signal signal)
    {
        if (Kill(processId, (int)signal) != 0)
        {
            throw new InvalidOperationException($"kill({processId}, {signal}) failed with {Marshal.GetLastPInvokeError()}.");
        }
    }

    /// <summary>
    /// A background shell ignores SIGINT, nohup ignores SIGHUP, and child processes inherit that. They do not inherit a handler, so this
    /// process ignores those signals with a handler that has no effect.
    /// </summary>
    public static void EnableInChildren()
    {
        const nint ignore = 1;
        Span<nint> action = stackalloc nint[64]; // Larger than any struct sigaction, whose first field is the handler.
        foreach (Signal signal in (Signal[])[Signal.HangUp, Signal.Interrupt])
        {
            if (!OperatingSystem.IsWindows() && GetAction((int)signal, 0, action) == 0 && action[0] == ignore)
            {
                _ = SetHandler((int)signal, NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "getpid"));
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "sigaction")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int GetAction(int signal, nint replacement, Span<nint> current);

    [LibraryImport("libc", EntryPoint = "signal")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint SetHandler(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Kill(int processId, int signal);
}
