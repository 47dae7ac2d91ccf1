namespace Walrus.Storage;

/// <summary>Header fields of a stored batch.</summary>
/// <param name="First">The base offset.</param>
/// <param name="Count">The entry count.</param>
/// <param name="Time">The maximum timestamp.</param>
/// <param name="Producer">The idempotent producer's id, epoch and sequence, or null.</param>
internal readonly record struct BatchSummary(Offset First, int Count, EntryTimestamp Time, ProducerStamp? Producer)
{
    /// <summary>
    /// The offset after the batch's last entry. Exceeds <see cref="First"/> plus <see cref="Count"/> if the batch has offset gaps.
    /// </summary>
    public Offset Next { get; init; }

    /// <summary>The batch's role in transactions.</summary>
    public BatchKind Kind { get; init; }

    /// <summary>The content of a transaction marker, or null for any other batch.</summary>
    public TransactionMarker? Marker { get; init; }
}
