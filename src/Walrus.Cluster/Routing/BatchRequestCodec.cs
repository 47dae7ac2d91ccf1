using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Requests to append a ready batch, docs/formats/producers.md: the header of a request to append, when it is to be acknowledged, flags, then the batch.
/// Between nodes from level 1 on.
/// </summary>
internal static class BatchRequestCodec
{
    private const int AcksAt = AppendRequestCodec.HeaderBytes;
    private const int FlagsAt = AcksAt + sizeof(byte);
    private const byte TakesUnknownFlag = 1;

    /// <summary>Bytes before the batch.</summary>
    public const int HeadBytes = FlagsAt + sizeof(byte);

    /// <summary>Writes <see cref="HeadBytes"/>.</summary>
    public static void Write(Span<byte> into, in AppendRequestHeader header, in BatchAppend append)
    {
        AppendRequestCodec.Write(into, header);
        into[AcksAt] = (byte)append.Acks;
        into[FlagsAt] = append.TakesUnknownProducers ? TakesUnknownFlag : (byte)0;
    }

    /// <summary>False when these are not the bytes of a request. The batch is a slice of <paramref name="request"/>.</summary>
    public static bool TryRead(ReadOnlyMemory<byte> request, out AppendRequestHeader header, out BatchAppend append)
    {
        append = default;
        ReadOnlySpan<byte> bytes = request.Span;
        if (!AppendRequestCodec.TryRead(bytes, out header) || bytes.Length < HeadBytes || bytes[AcksAt] > (byte)AckPolicy.Quorum || bytes[FlagsAt] > TakesUnknownFlag
            || !ReadyBatch.TryTrust(request[HeadBytes..], out ReadyBatch batch))
        {
            return false;
        }

        append = new BatchAppend(batch, (AckPolicy)bytes[AcksAt]) { TakesUnknownProducers = bytes[FlagsAt] == TakesUnknownFlag };
        return true;
    }
}
