namespace Walrus.Storage.Journal;

/// <summary>
/// Estimates how many bytes the disk takes in <see cref="Limits.JournalBehindTime"/>. The engine lets that much be on its way to the disk, and as much wait for
/// the journal, so a flush behind a burst takes about as long on a slow disk as on a fast one. Pure; one caller at a time, but any thread may read.
/// </summary>
/// <remarks>
/// A stretch of writes bounds the disk's rate from both sides: at least its bytes over all of its time, and at most its bytes over the time that the engine
/// waited for the disk. The estimate moves only as far as those bounds demand, so a light load or an idle hour leaves it as it is.
/// </remarks>
internal sealed class DiskPace
{
    /// <summary>A stretch is so many times the bytes or the time of the estimate: a disk completes its requests in bunches, and a single wait says little.</summary>
    private const int StretchFactor = 4;

    /// <summary>
    /// The most that one stretch raises the estimate. A stretch can be far faster than the disk: its bytes went into the disk's cache, or arrived during the
    /// wait before it.
    /// </summary>
    private const double RiseMax = 1.5;

    private int _bytes = Limits.JournalBehindBytesAtFirst;
    private long _stretchBytes;
    private TimeSpan _stretchWaited;
    private TimeSpan _stretchBegan;

    /// <summary>The estimate, from <see cref="Limits.JournalBehindBytesMin"/> to <see cref="Limits.StagedBytesMax"/>.</summary>
    public int Bytes => Volatile.Read(ref _bytes);

    /// <summary>
    /// The engine has <paramref name="waited"/> for the disk until <paramref name="now"/>, and knows that <paramref name="bytes"/> more have arrived there.
    /// </summary>
    public void Observe(int bytes, TimeSpan waited, TimeSpan now)
    {
        _stretchBytes += bytes;
        _stretchWaited += waited;
        TimeSpan lasted = now - _stretchBegan;
        if (_stretchBytes < (long)StretchFactor * _bytes && lasted < StretchFactor * Limits.JournalBehindTime)
        {
            return;
        }

        double estimate = Math.Min(Math.Clamp(BytesAt(lasted), _bytes, _bytes * RiseMax), BytesAt(_stretchWaited));
        Volatile.Write(ref _bytes, (int)Math.Clamp(estimate, Limits.JournalBehindBytesMin, Limits.StagedBytesMax));
        (_stretchBytes, _stretchWaited, _stretchBegan) = (0, TimeSpan.Zero, now);
    }

    /// <summary>The estimate for a disk that needs <paramref name="time"/> for the stretch; infinite for no time.</summary>
    private double BytesAt(TimeSpan time) => time > TimeSpan.Zero ? _stretchBytes * (Limits.JournalBehindTime / time) : double.PositiveInfinity;
}
