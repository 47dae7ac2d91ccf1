namespace Walrus.Storage.Topics;

/// <content>Finding entries by their time.</content>
internal sealed partial class PartitionReader
{
    /// <summary>
    /// Returns the first offset whose timestamp is at or after <paramref name="time"/>, or the log end offset if there is none.
    /// </summary>
    public Offset FindTime(EntryTimestamp time)
    {
        Offset at = index.Start;
        PartitionLayout layout = index.View(Visibility.Written, out Offset end);
        foreach (PackedRun packed in layout.Packed)
        {
            if (packed.Run.MaxTimestamp >= time
                && FirstIn(Offset.Max(SeekTime(packed, time), index.Start), Offset.Min(packed.Next, end), time) is { } found)
            {
                return found;
            }

            at = Offset.Min(packed.Next, end);
        }

        foreach (JournalRun run in layout.Journaled)
        {
            foreach (BatchSlot slot in run.Slots)
            {
                if (slot.Base < end
                    && slot.MaxTimestamp >= time
                    && FirstIn(Offset.Max(slot.Base, index.Start), slot.Next, time) is { } found)
                {
                    return found;
                }

                at = Offset.Min(slot.Next, end);
            }
        }

        return Offset.Max(at, index.Start);
    }

    /// <summary>Returns a lower bound for the first offset with a timestamp at or after <paramref name="time"/>.</summary>
    private Offset SeekTime(PackedRun packed, EntryTimestamp time)
    {
        try
        {
            return packed.Pack.SeekTime(packed.Run, time);
        }
        catch (Exception fault) when (fault is StorageException or ObjectDisposedException && !IsPresent(packed))
        {
            // The pack was merged or trimmed concurrently. Scan using the current layout.
            return packed.First;
        }
        catch (StoreCorruptException damage)
        {
            throw damage.Of(topic, packed.First);
        }
    }

    private Offset? FirstIn(Offset from, Offset end, EntryTimestamp time)
    {
        while (from < end)
        {
            using ReadResult read = Read(from, PartitionLog.ReadBytesDefault, Visibility.Written);
            if (read.Outcome != ReadOutcome.Entries)
            {
                if (from < index.Start)
                {
                    // The log was trimmed concurrently. Continue at the new start.
                    from = index.Start;
                    continue;
                }

                return null;
            }

            foreach (EntryView entry in read.Entries)
            {
                if (entry.Timestamp >= time)
                {
                    return entry.Offset;
                }
            }

            from = read.Next;
        }

        return null;
    }
}
