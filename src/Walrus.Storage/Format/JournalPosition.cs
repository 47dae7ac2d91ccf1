namespace Walrus.Storage.Format;

/// <summary>A position in the journal: a generation and a byte offset in its file. Sorts in write order.</summary>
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

    /// <summary>Undoes <see cref="Packed"/>.</summary>
    /// <exception cref="OverflowException">The offset does not fit 31 bits: no <see cref="Packed"/> gave this number.</exception>
    public static JournalPosition FromPacked(ulong packed) =>
        new(new Generation(packed >> OffsetBits), checked((int)(packed & uint.MaxValue)));

    /// <summary>Decodes an untrusted packed position. Returns false if it is invalid.</summary>
    public static bool TryFromPacked(ulong packed, out JournalPosition position)
    {
        bool valid = (packed & uint.MaxValue) <= int.MaxValue;
        position = valid ? FromPacked(packed) : default;
        return valid;
    }

    /// <summary>Orders by generation, then offset.</summary>
    public int CompareTo(JournalPosition other) =>
        Generation == other.Generation ? Offset.CompareTo(other.Offset) : Generation.CompareTo(other.Generation);

    /// <summary>Generation and offset, for messages.</summary>
    public override string ToString() => $"{Generation}:{Offset}";
}
