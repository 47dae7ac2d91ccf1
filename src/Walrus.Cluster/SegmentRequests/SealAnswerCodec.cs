namespace Walrus.Cluster;

/// <summary>The bytes of a <see cref="SealAnswer"/>: docs/formats/segment-requests.md.</summary>
internal static class SealAnswerCodec
{
    public static byte[] Encode(SealAnswer answer) => SegmentWire.Answer((byte)answer.Fate, answer.End.Value, answer.Promised.Value);

    /// <summary>False when the bytes are no such answer.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, out SealAnswer answer)
    {
        SpanReader reader = SegmentWire.Open(bytes, (byte)SealFate.SealedAsLeft, out byte code);
        answer = new SealAnswer((SealFate)code, reader.Offset(), new SegmentEpoch(reader.Number()));
        return reader.IsComplete;
    }
}
