using System.Diagnostics;
using Walrus.Storage.Files.Backends;

namespace Walrus.Storage.Journal;

/// <summary>
/// Retries journal writes that fail with ENOSPC on a copy-on-write file system. Such a write cannot be dropped, because later journal
/// records depend on it. New appends are rejected until the write succeeds.
/// </summary>
internal sealed class DiskFullRetryWriter
{
    /// <summary>
    /// How long a journal write waits for free disk space on a copy-on-write file system, where even an overwrite needs new space.
    /// </summary>
    private static readonly TimeSpan JournalRoomPatience = TimeSpan.FromMinutes(5);

    /// <summary>Retry interval while a journal write waits for free space.</summary>
    private static readonly TimeSpan JournalRoomLookDelay = TimeSpan.FromMilliseconds(100);

    private readonly object _rest = new();

    /// <summary>Called on the writing thread after each disk-full error. Must not block.</summary>
    public Action? OnLacking { get; set; }

    /// <summary>Writes all bytes. Throws on an I/O error, or if the disk stays full past the timeout.</summary>
    public void Write(IJournalFile file, long position, ReadOnlySpan<byte> bytes)
    {
        long began = Stopwatch.GetTimestamp();
        while (!bytes.IsEmpty)
        {
            try
            {
                file.Write(position, bytes);
                return;
            }
            catch (DiskFullException) when (file.IsCopyOnWrite && Stopwatch.GetElapsedTime(began) < JournalRoomPatience)
            {
                OnLacking?.Invoke();
                lock (_rest)
                {
                    _ = Monitor.Wait(_rest, JournalRoomLookDelay); // Never pulsed: this is a timed wait.
                }
            }
        }
    }
}
