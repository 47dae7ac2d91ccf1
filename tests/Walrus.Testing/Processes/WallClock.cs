using System.Buffers.Binary;
using System.Diagnostics;

namespace Walrus.Testing.Processes;

/// <summary>
/// A wall clock that a test sets for the processes that are started with its <see cref="Variables"/>. The monotonic clock is unaffected. A
/// preloaded library adds an offset from a file to the system time. Needs Linux and a C compiler.
/// </summary>
public sealed class WallClock : IDisposable
{
    private const string FileVariable = "CLOCK_AHEAD";

    private const string Source = $$"""
        #define _GNU_SOURCE
        #include <fcntl.h>
        #include <stdlib.h>
        #include <sys/mman.h>
        #include <sys/syscall.h>
        #include <time.h>
        #include <unistd.h>

        static const volatile long long *seconds_ahead;

        __attribute__((constructor)) static void open_clock(void)
        {
            const char *path = getenv("{{FileVariable}}");
            int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
            if (file >= 0) {
                void *page = mmap(0, sizeof(long long), PROT_READ, MAP_SHARED, file, 0);
                seconds_ahead = page == MAP_FAILED ? 0 : page;
                close(file);
            }
        }

        int clock_gettime(clockid_t clock, struct timespec *time)
        {
            long failed = syscall(SYS_clock_gettime, clock, time);
            if (!failed && clock == CLOCK_REALTIME && seconds_ahead)
                time->tv_sec += *seconds_ahead;
            return (int)failed;
        }

        """;

    private readonly TempDirectory _directory = new();

    /// <summary>Creates a clock without an offset.</summary>
    public WallClock()
    {
        Ahead = TimeSpan.Zero;
        File.WriteAllText(_directory.File("clock.c"), Source);
        ProcessExitStatus compiler =
            Process.Run("cc", ["-O2", "-shared", "-fPIC", "-o", _directory.File("clock.so"), _directory.File("clock.c")]);
        if (compiler.ExitCode != 0)
        {
            throw new InvalidOperationException($"cc exited with {compiler.ExitCode}.");
        }
    }

    /// <summary>The reason why this machine cannot set a process's clock, or null.</summary>
    public static string? Missing =>
        OperatingSystem.IsLinux() && File.Exists("/usr/bin/cc") ? null : "needs Linux and a C compiler at /usr/bin/cc";

    /// <summary>The environment for a process that uses this clock.</summary>
    public IReadOnlyDictionary<string, string> Variables => new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["LD_PRELOAD"] = _directory.File("clock.so"),
        [FileVariable] = _directory.File("ahead"),
    };

    /// <summary>
    /// The offset from the system time, in whole seconds. A negative one puts the clock behind. Processes see a change at once.
    /// </summary>
    public TimeSpan Ahead
    {
        get;
        set
        {
            field = value;
            byte[] seconds = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64LittleEndian(seconds, (long)value.TotalSeconds);
            using FileStream file = new(_directory.File("ahead"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
            file.Write(seconds);
        }
    }

    public void Dispose() => _directory.Dispose();
}
