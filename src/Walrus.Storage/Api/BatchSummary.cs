namespace Walrus.Storage;

/// <summary>What the header of a stored batch says.</summary>
/// <param name="First">The offset of its first entry.</param>
/// <param name="Count">Entries in it.</param>
/// <param name="Time">The latest time among them.</param>
/// <param name="Producer">The producer that numbered them; null when there is none.</param>
public readonly record struct BatchSummary(Offset First, int Count, EntryTimestamp Time, ProducerStamp? Producer)
{
    /// <summary>The offset after its last entry. Exceeds the first offset plus the count when some offsets have no entry.</summary>
    public Offset Next { get; init; }
}
