namespace Walrus.Cluster;

/// <summary>Encodes a <see cref="SealAnswer"/> (docs/internals/formats/segment-requests.md).</summary>
internal static class SealAnswerCodec
{
    public static byte[] Encode(SealAnswer response) => SegmentWire.Answer((byte)response.Fate, response.End.Value, response.Promised.Value);

    public static SealAnswer? TryDecode(ReadOnlySpan<byte> bytes) => SegmentWire.Read(
        bytes, (byte)SealFate.SealedAsLeft, static (ref reader, code) => new SealAnswer((SealFate)code, reader.Offset(), new SegmentEpoch(reader.Number())));
}
