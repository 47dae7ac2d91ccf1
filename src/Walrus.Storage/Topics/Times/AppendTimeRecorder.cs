using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics.Times;

/// <summary>
/// Writes an append-time record before a batch if the partition's last one is older than <see cref="AppendTimeBody.StoredTimeStep"/>.
/// Requires the journal write lock.
/// </summary>
internal sealed class AppendTimeRecorder(StoreClock clock)
{
    public static int RecordBytes => RecordFrame.PaddedBytes(RecordFrame.Bytes + AppendTimeBody.FixedBytes);

    public StoreClock Clock => clock;

    /// <summary>The initial append times of an empty partition: the time at which the store was opened.</summary>
    public AppendTimeIndex Began { get; } = AppendTimeIndex.None.With(Offset.Zero, clock.Now);

    /// <summary>The system time at which the store was opened.</summary>
    public EntryTimestamp BeganAt { get; } = clock.Machine;

    /// <summary>
    /// Returns the extra journal bytes needed to record the current time (for retention) before the partition's next batch, or 0 if a
    /// recent time is already recorded.
    /// </summary>
    public int BytesDue(PartitionIndex index) => index.IsTimeDue(clock.Machine) ? RecordBytes : 0;

    /// <summary>
    /// Writes to the journal that the entries from offset <paramref name="from"/> on were appended now, for time-based retention. The
    /// caller must have ensured that the record fits.
    /// </summary>
    public void Mark(JournalWriter writer, PartitionIndex index, Offset from)
    {
        Write(writer, index, from, clock.Now);
        index.TimedAt = clock.Machine;
    }

    /// <summary>Records the original age of replicated entries starting at <paramref name="from"/>. The space must be reserved.</summary>
    public void Mark(JournalWriter writer, PartitionIndex index, Offset from, TimeSpan age)
    {
        // The source measured the age from an upper bound that is one StoredTimeStep after its recorded time. Add that step back, or the
        // entries would appear one step younger each time they are copied.
        long ageMs = (long)(age + AppendTimeBody.StoredTimeStep).TotalMilliseconds;
        Write(writer, index, from, clock.Now - ageMs, copiedAge: ageMs);
        index.TimedAt = null; // The next local append needs its own time record.
    }

    private void Write(JournalWriter writer, PartitionIndex index, Offset from, long time, long? copiedAge = null)
    {
        if (writer.Level >= StoreLevels.Times)
        {
            writer.AppendControl(RecordKind.Stored, index.Partition, new AppendTimeBody(from, time, clock.Instant));
        }

        index.Stored(from, time, copiedAge);
    }
}
