using Walrus.Testing.Programs;

namespace Walrus.Testing.Processes;

/// <summary>
/// Delays the flushes of the nodes that are started with its <see cref="Variables"/>. Needs Linux with glibc, and a C compiler.
/// </summary>
/// <remarks>The library uses the loader's audit interface, because <c>LD_PRELOAD</c> does not apply to P/Invoke calls into libc.</remarks>
public sealed class SlowDisk : IDisposable
{
    /// <summary>A delay that outlasts every test.</summary>
    public static readonly TimeSpan Hung = TimeSpan.FromDays(1);

    // The length of the sparse file DELAY_FILE is the delay in milliseconds.
    private const string Source = """
        #define _GNU_SOURCE
        #include <link.h>
        #include <string.h>
        #include <sys/stat.h>
        #include <time.h>

        static int (*real_fsync)(int), (*real_fdatasync)(int);

        static long long now_ms(void)
        {
            struct timespec now;
            clock_gettime(CLOCK_MONOTONIC, &now);
            return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
        }

        static int delayed(int (*flush)(int), int file)
        {
            struct stat delay;
            for (long long began = now_ms(); stat(DELAY_FILE, &delay) == 0 && now_ms() - began < delay.st_size;)
                nanosleep(&(struct timespec){ .tv_nsec = 20000000 }, NULL);
            return flush(file);
        }

        static int slow_fsync(int file) { return delayed(real_fsync, file); }
        static int slow_fdatasync(int file) { return delayed(real_fdatasync, file); }

        unsigned la_version(unsigned version) { return version; }
        unsigned la_objopen(struct link_map *map, Lmid_t list, uintptr_t *cookie) { return LA_FLG_BINDTO | LA_FLG_BINDFROM; }

        uintptr_t la_symbind64(Elf64_Sym *symbol, unsigned index, uintptr_t *from, uintptr_t *to, unsigned *flags, const char *name)
        {
            if (strcmp(name, "fsync") == 0) {
                real_fsync = (void *)symbol->st_value;
                return (uintptr_t)slow_fsync;
            }
            if (strcmp(name, "fdatasync") == 0) {
                real_fdatasync = (void *)symbol->st_value;
                return (uintptr_t)slow_fdatasync;
            }
            return symbol->st_value;
        }

        """;

    private readonly TempDirectory _directory = new();

    private SlowDisk()
    {
    }

    /// <summary>The reason why this machine cannot delay flushes, or null.</summary>
    public static string? Missing => WallClock.Missing;

    /// <summary>The environment of a node. It disables io_uring, whose flushes bypass libc.</summary>
    public IReadOnlyDictionary<string, string> Variables => new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["LD_AUDIT"] = _directory.File("disk.so"),
        ["WALRUS_DISABLE_IO_URING"] = "1",
    };

    /// <summary>Creates a disk without a delay.</summary>
    public static async Task<SlowDisk> CreateAsync()
    {
        SlowDisk disk = new();
        TempDirectory directory = disk._directory;
        await File.WriteAllTextAsync(directory.File("disk.c"), Source);
        await using ChildProcess compiler = ChildProcess.Start(
            "cc", ["-shared", "-fPIC", $"-DDELAY_FILE=\"{directory.File("delay")}\"", "-o", "disk.so", "disk.c"], directory.Path);
        Finished end = await compiler.FinishAsync();
        if (end.ExitCode != 0)
        {
            disk.Dispose();
            throw new InvalidOperationException($"The flush library did not compile.\n{end.Errors}");
        }

        return disk;
    }

    /// <summary>Sets the delay of each flush, including the flushes that are waiting.</summary>
    public void SetDelay(TimeSpan delay)
    {
        using FileStream file = File.OpenWrite(_directory.File("delay"));
        file.SetLength((long)delay.TotalMilliseconds);
    }

    public void Dispose() => _directory.Dispose();
}
