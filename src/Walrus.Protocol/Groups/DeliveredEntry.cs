namespace Walrus.Protocol;

/// <summary>An entry in a TAKE or RECEIVE response.</summary>
/// <param name="Partition">The zero-based number.</param>
/// <param name="Offset">In the partition, from 0.</param>
/// <param name="Count">The delivery count under the current coordinator, starting at 1.</param>
/// <param name="Receipt">The token to pass to ACK, RELEASE or EXTEND; <see cref="NoReceipt"/> for an entry of TAKE.</param>
/// <param name="Payload">The entry's bytes.</param>
public readonly record struct DeliveredEntry(int Partition, long Offset, int Count, string Receipt, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The receipt placeholder for an entry that needs no acknowledgement.</summary>
    public const string NoReceipt = "-";
}
