namespace Walrus.Storage.Topics.Cursors;

/// <summary>A cursor's read strategy: single entries or batches. Implemented by structs for JIT specialization.</summary>
internal interface ICursorRead<T>
    where T : class
{
    /// <summary>The enumeration that reads, or null for a single call.</summary>
    ConsumeLoop? Loop { get; }

    /// <summary>
    /// Reads visible entries from <paramref name="at"/> to <paramref name="until"/> (exclusive), but at least one. Returns null if there
    /// are none.
    /// </summary>
    T? Read(Offset at, Offset until);

    Offset Next(T taken);

    /// <summary>Releases a result that will not be delivered.</summary>
    void Abandon(T taken);
}

/// <summary>Reads one entry at a time.</summary>
internal readonly struct EntryRead(PartitionLog log, Visibility visibility, ConsumeLoop? loop = null) : ICursorRead<Entry>
{
    public ConsumeLoop? Loop => loop;

    public Entry? Read(Offset at, Offset until) => log.ReadNext(at, visibility);

    public Offset Next(Entry taken) => taken.Offset.Next;

    public void Abandon(Entry taken)
    {
    }
}

/// <summary>Reads as many entries as fit in a byte limit.</summary>
internal readonly struct BatchRead(PartitionLog log, Visibility visibility, int bytesMax) : ICursorRead<ReadResult>
{
    public ConsumeLoop? Loop => null;

    public ReadResult? Read(Offset at, Offset until)
    {
        ReadResult read = log.Read(at, bytesMax, visibility);
        if (read.Outcome == ReadOutcome.Entries)
        {
            read.Clamp(bytesMax, until);
            return read;
        }

        read.Dispose();
        return null;
    }

    public Offset Next(ReadResult taken) => taken.Next;

    public void Abandon(ReadResult taken) => taken.Dispose();
}
