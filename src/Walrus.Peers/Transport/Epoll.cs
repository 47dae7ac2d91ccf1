using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Peers;

/// <summary>An edge-triggered epoll(7) instance with a fixed number of one-shot timers. Thread-safe, except for disposal.</summary>
internal sealed partial class Epoll : IDisposable
{
    // From sys/epoll.h, time.h and errno.h.
    private const int CloseOnExec = 0x80000;
    private const int AddOperation = 1;
    private const uint Input = 0x1;
    private const uint UrgentInput = 0x2;
    private const uint Output = 0x4;
    private const uint InputEnded = 0x2000;
    private const uint EdgeTriggered = 0x8000_0000;
    private const int MonotonicClock = 1;
    private const int Interrupted = 4;

    private readonly SafeFileHandle _handle = new(Create(CloseOnExec), ownsHandle: true);
    private readonly SafeFileHandle[] _timers;

    private Epoll(int timers) =>
        _timers = [.. Enumerable.Range(0, timers).Select(static _ => new SafeFileHandle(CreateTimer(MonotonicClock, CloseOnExec), true))];

    /// <summary>
    /// Returns null if the kernel rejects a call, and on platforms other than Linux on x64, whose layout <see cref="Event"/> has. A
    /// timer's events have its index as their ID.
    /// </summary>
    public static Epoll? TryCreate(int timers)
    {
        if (!OperatingSystem.IsLinux() || RuntimeInformation.ProcessArchitecture != Architecture.X64)
        {
            return null;
        }

        Epoll epoll = new(timers);
        if (epoll._timers.Index().All(timer => epoll.TryAdd(timer.Item, timer.Index)))
        {
            return epoll;
        }

        epoll.Dispose();
        return null;
    }

    /// <summary>Watches a descriptor until it is closed.</summary>
    public bool TryAdd(SafeHandle descriptor, long id) =>
        Control(_handle, AddOperation, descriptor, new Event(Input | UrgentInput | InputEnded | Output | EdgeTriggered, id)) == 0;

    /// <summary>Starts a timer with a delay below one second. Zero stops it.</summary>
    public void SetTimer(int index, TimeSpan delay) =>
        Check(SetTime(_timers[index], 0, [0, 0, 0, delay.Ticks * TimeSpan.NanosecondsPerTick], 0));

    /// <summary>Blocks until there are events, and returns them. The kernel wakes only one of the waiting threads.</summary>
    public Span<Event> Wait(Span<Event> into)
    {
        int count = Wait(_handle, into, into.Length, Timeout.Infinite);
        return count < 0 && Marshal.GetLastPInvokeError() == Interrupted ? [] : into[..Check(count)];
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Array.ForEach(_timers, static timer => timer.Dispose());
        _handle.Dispose();
    }

    private static int Check(int result) => result >= 0 ? result : throw new Win32Exception();

    [LibraryImport("libc", EntryPoint = "epoll_create1")]
    private static partial int Create(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl")]
    private static partial int Control(SafeHandle epoll, int operation, SafeHandle descriptor, in Event interest);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    private static partial int Wait(SafeHandle epoll, Span<Event> events, int count, int timeout);

    [LibraryImport("libc", EntryPoint = "timerfd_create")]
    private static partial int CreateTimer(int clock, int flags);

    /// <summary><paramref name="times"/> is an itimerspec: the interval and then the delay, each in seconds and nanoseconds.</summary>
    [LibraryImport("libc", EntryPoint = "timerfd_settime", SetLastError = true)]
    private static partial int SetTime(SafeHandle timer, int flags, ReadOnlySpan<long> times, nint previous);

    /// <summary>An epoll_event. An error or a hang-up counts as both readable and writable.</summary>
    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    internal readonly record struct Event(uint Flags, long Id)
    {
        public bool IsReadable => Flags != Output;

        public bool IsWritable => Flags != Input;

        /// <summary>True for an error, a hang-up, the end of the input, or urgent data.</summary>
        public bool IsExceptional => (Flags & ~(Input | Output)) != 0;
    }
}
