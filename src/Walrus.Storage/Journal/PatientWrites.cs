using System.Diagnostics;
using Walrus.Storage.Files.Backends;

namespace Walrus.Storage.Journal;

/// <summary>
/// Writes to journal files. Where the file system may need room for what is overwritten and has none, because another program has taken the last of the volume,
/// a write waits for it: what it holds may be on its way to acknowledgement, and what is behind it in memory builds on it. New entries are refused meanwhile.
/// </summary>
internal sealed class PatientWrites
{
    private readonly object _rest = new();

    /// <summary>Called each time that there is no room, on the thread that waits; must not block.</summary>
    public Action? OnLacking { get; set; }

    /// <summary>Writes all of <paramref name="bytes"/>.</summary>
    /// <exception cref="StorageException">The file cannot be written, or there was no room for too long.</exception>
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
            catch (DiskFullException) when (file.MayLackRoom && Stopwatch.GetElapsedTime(began) < Limits.JournalRoomPatience)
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
