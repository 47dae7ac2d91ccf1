using System.Diagnostics;
using Walrus.Storage.Files.Backends;

namespace Walrus.Storage.Journal;

/// <summary>
/// Retries journal writes that fail with ENOSPC on a copy-on-write file system. Such a write cannot be dropped, because later journal
/// records depend on it. New appends are rejected until the write succeeds.
/// </summary>
internal sealed class DiskFullRetryWriter
{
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
            catch (DiskFullException) when (file.IsCopyOnWrite && Stopwatch.GetElapsedTime(began) < Limits.JournalRoomPatience)
            {
                OnLacking?.Invoke();
                lock (_rest)
                {
                    _ = Monitor.Wait(_rest, Limits.JournalRoomLookDelay); // Never pulsed: this is a timed wait.
                }
            }
        }
    }
}
