using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics.Times;

/// <summary>
/// Writes down when entries are stored: before a batch, if the partition's last such record is older than <see cref="Limits.StoredTimeStep"/>. Under the
/// committer's role.
/// </summary>
internal sealed class TimeMarks(StoreClock clock)
{
    /// <summary>Bytes of one record.</summary>
    public static int RecordBytes => RecordFrame.PaddedBytes(RecordFrame.Bytes + StoredBody.FixedBytes);

    public StoreClock Clock => clock;

    /// <summary>
    /// What a partition begins with that has no entries: whatever comes was stored since the store was opened. It is written down when that is no longer exact.
    /// </summary>
    public StoredTimes Began { get; } = StoredTimes.None.With(Offset.Zero, clock.Now);

    /// <summary>When that was.</summary>
    public EntryTimestamp BeganAt { get; } = clock.Machine;

    /// <summary>What to reserve beside the next batch of the partition.</summary>
    public int BytesDue(PartitionIndex index) => index.IsTimeDue(clock.Machine) ? RecordBytes : 0;

    /// <summary>
    /// The partition's next batch begins at <paramref name="from"/> and is stored now. <see cref="BytesDue"/> said that this is to be written down, and it was
    /// reserved.
    /// </summary>
    public void Mark(JournalWriter writer, PartitionIndex index, Offset from)
    {
        Write(writer, index, from, clock.Now);
        index.TimedAt = clock.Machine;
    }

    /// <summary>
    /// The partition's next batch begins at <paramref name="from"/>, and is a copy of what was stored so long ago. <see cref="RecordBytes"/> were reserved.
    /// </summary>
    public void Mark(JournalWriter writer, PartitionIndex index, Offset from, TimeSpan age)
    {
        Write(writer, index, from, clock.Now - (long)age.TotalMilliseconds);
        index.TimedAt = null; // What is appended behind it is younger.
    }

    private void Write(JournalWriter writer, PartitionIndex index, Offset from, long time)
    {
        if (writer.Level >= StoreLevels.Times)
        {
            writer.AppendControl(RecordKind.Stored, index.Partition, new StoredBody(from, time, clock.Instant));
        }

        index.Stored(from, time);
    }
}
