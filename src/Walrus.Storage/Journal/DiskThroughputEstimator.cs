namespace Walrus.Storage.Journal;

/// <summary>
/// Estimates disk throughput, expressed as the bytes that the disk can write in <see cref="JournalBehindTime"/>. Single writer,
/// concurrent readers.
/// </summary>
/// <remarks>
/// Each sample gives a lower bound for the throughput (bytes / elapsed time) and an upper bound (bytes / time spent waiting for the disk).
/// The estimate changes only if it is outside these bounds, so idle periods do not affect it.
/// </remarks>
internal sealed class DiskThroughputEstimator
{
    /// <summary>
    /// The lower limit for how many bytes journal writes may run ahead of disk writeback. Large enough to keep the disk busy.
    /// </summary>
    public const int JournalBehindBytesMin = 512 * 1024;

    /// <summary>
    /// How many bytes journal writes may run ahead of disk writeback before disk throughput has been measured. Assumes 105 MB/s.
    /// </summary>
    public const int JournalBehindBytesAtFirst = 2 * 1024 * 1024;

    /// <summary>
    /// The target backlog of journal data waiting for the disk, expressed as the time that the disk needs to write it. Appends wait while
    /// the backlog is larger. A flush after a burst takes two to three times this long.
    /// </summary>
    private static readonly TimeSpan JournalBehindTime = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// A throughput sample ends after this many times the estimated bytes, or this many times <see cref="JournalBehindTime"/>,
    /// whichever comes first. Longer samples smooth out bursty I/O completions.
    /// </summary>
    private const int StretchFactor = 4;

    /// <summary>
    /// The largest factor by which one sample may raise the disk throughput estimate, because the disk cache can make a sample look too
    /// fast.
    /// </summary>
    private const double RiseMax = 1.5;

    private int _bytes = JournalBehindBytesAtFirst;
    private long _stretchBytes;
    private TimeSpan _stretchWaited;
    private TimeSpan _stretchBegan;

    /// <summary>
    /// The estimated number of bytes that the disk can write in <see cref="JournalBehindTime"/>. Ranges from
    /// <see cref="JournalBehindBytesMin"/> to <see cref="StagingBudget.StagedBytesMax"/>.
    /// </summary>
    public int Bytes => Volatile.Read(ref _bytes);

    /// <summary>Records <paramref name="bytes"/> of completed writeback and the time spent waiting for it.</summary>
    public void Observe(int bytes, TimeSpan waited, TimeSpan now)
    {
        _stretchBytes += bytes;
        _stretchWaited += waited;
        TimeSpan lasted = now - _stretchBegan;
        if (_stretchBytes < (long)StretchFactor * _bytes && lasted < StretchFactor * JournalBehindTime)
        {
            return;
        }

        double estimate = Math.Min(Math.Clamp(BytesAt(lasted), _bytes, _bytes * RiseMax), BytesAt(_stretchWaited));
        Volatile.Write(ref _bytes, (int)Math.Clamp(estimate, JournalBehindBytesMin, StagingBudget.StagedBytesMax));
        (_stretchBytes, _stretchWaited, _stretchBegan) = (0, TimeSpan.Zero, now);
    }

    /// <summary>
    /// Returns the bytes that the disk would write in <see cref="JournalBehindTime"/> if the current sample took
    /// <paramref name="time"/>.
    /// </summary>
    private double BytesAt(TimeSpan time) =>
        time > TimeSpan.Zero ? _stretchBytes * (JournalBehindTime / time) : double.PositiveInfinity;
}
