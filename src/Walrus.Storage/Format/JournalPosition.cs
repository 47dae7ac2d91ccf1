namespace Walrus.Storage.Format;

/// <summary>
/// A position in the journal: a file's generation (sequence number) and a byte offset in that file. Sorts in write order.
/// </summary>
internal readonly record struct JournalPosition(Generation Generation, int Offset) : IComparable<JournalPosition>
{
    private const int OffsetBits = 32;

    /// <summary>An order-preserving encoding: the generation in the upper 32 bits and the byte offset in the lower 32.</summary>
    /// <exception cref="OverflowException">The generation has more than 32 bits, or the offset is negative.</exception>
    public ulong Packed => ((ulong)checked((uint)Generation.Value) << OffsetBits) | checked((uint)Offset);

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(JournalPosition left, JournalPosition right) => left.CompareTo(right) < 0;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(JournalPosition left, JournalPosition right) => left.CompareTo(right) > 0;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(JournalPosition left, JournalPosition right) => left.CompareTo(right) <= 0;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(JournalPosition left, JournalPosition right) => left.CompareTo(right) >= 0;

    /// <summary>
    /// Decodes a position from 64 bits: the journal file's sequence number in the upper half and the byte offset in the lower half.
    /// </summary>
    /// <exception cref="OverflowException">The byte offset does not fit in 31 bits.</exception>
    public static JournalPosition FromPacked(ulong packed) =>
        new(new Generation(packed >> OffsetBits), checked((int)(packed & uint.MaxValue)));

    /// <summary>Decodes an untrusted packed position. Returns false if it is invalid.</summary>
    public static bool TryFromPacked(ulong packed, out JournalPosition position)
    {
        bool valid = (packed & uint.MaxValue) <= int.MaxValue;
        position = valid ? FromPacked(packed) : default;
        return valid;
    }

    /// <summary>Compares positions in write order: by journal file sequence number, then by byte offset.</summary>
    public int CompareTo(JournalPosition other) =>
        Generation == other.Generation ? Offset.CompareTo(other.Offset) : Generation.CompareTo(other.Generation);

    /// <summary>Formats the position as the journal file's sequence number, a colon and the byte offset.</summary>
    public override string ToString() => $"{Generation}:{Offset}";
}
