namespace Walrus.Protocol;

/// <summary>An entry in a TAKE or RECEIVE response.</summary>
/// <param name="Partition">The partition number.</param>
/// <param name="Offset">The entry's offset in the partition.</param>
/// <param name="Count">
/// How often the entry has been delivered, starting at 1. Without queue configs, the count restarts when the coordinator changes.
/// </param>
/// <param name="Receipt">The token to pass to ACK, RELEASE or EXTEND; <see cref="NoReceipt"/> for an entry of TAKE.</param>
/// <param name="Payload">The entry's bytes.</param>
internal readonly record struct DeliveredEntry(int Partition, long Offset, int Count, string Receipt, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The receipt placeholder for an entry that needs no acknowledgement.</summary>
    public const string NoReceipt = "-";

    /// <summary>True if the record may crash its consumer. Set only for <see cref="GroupRequest.IsolatesSuspects"/>.</summary>
    public bool IsSuspect { get; init; }
}
