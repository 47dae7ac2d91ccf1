using System.Runtime.InteropServices;

namespace Walrus.Cli.Terminal;

/// <summary>
/// Standard output as a Linux pipe. A write to a pipe succeeds once the kernel has buffered it, although the reader may never take it.
/// </summary>
internal static class OutputPipe
{
    private const int Descriptor = 1;
    private const int GetPipeSize = 1032;
    private const int GetUnreadBytes = 0x541B;
    private const short PollError = 8;

    /// <summary>A fast reader needs only a few yields, which cost far less than a timer.</summary>
    private const int YieldsMax = 2000;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);

    public static bool Exists() => OperatingSystem.IsLinux() && Fcntl(Descriptor, GetPipeSize) > 0;

    /// <summary>Waits until the reader has taken every byte.</summary>
    /// <exception cref="BrokenOutputException">The reader has closed the pipe before that.</exception>
    public static async ValueTask WaitUntilReadAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        for (var checks = 0L; !IsRead(); checks++)
        {
            if (checks < YieldsMax)
            {
                _ = Thread.Yield();
            }
            else
            {
                await Task.Delay(Pause, time, cancellationToken);
            }
        }
    }

    private static bool IsRead()
    {
        // The reader can take the last bytes and then close the pipe, so the count must come second.
        var poll = new PollDescriptor { Descriptor = Descriptor };
        var isClosed = Poll(ref poll, 1, 0) > 0 && (poll.ReturnedEvents & PollError) != 0;
        if (Ioctl(Descriptor, GetUnreadBytes, out var unread) != 0)
        {
            throw new BrokenOutputException(new IOException(Marshal.GetLastPInvokeErrorMessage()));
        }

        return unread > 0 && isClosed ? throw BrokenOutputException.OfClosedPipe() : unread == 0;
    }

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Fcntl(int descriptor, int command);

    [DllImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static extern int Ioctl(int descriptor, nuint request, out int value);

    [DllImport("libc", EntryPoint = "poll")]
    private static extern int Poll(ref PollDescriptor descriptors, nuint count, int timeout);

    [StructLayout(LayoutKind.Sequential)]
    private struct PollDescriptor
    {
        public int Descriptor;
        public short Events;
        public short ReturnedEvents;
    }
}
