using Walrus.Storage.Batches;

namespace Walrus.Storage.Tests.Compression;

public sealed class Lz4ChecksumTests
{
    /// <summary>Written by <c>lz4 -BX</c>, which adds header, block and content checksums.</summary>
    private const string Frame = "04224D187440BD120000008F68657272696E67200800205072696E67205C8F814F00000000B5C84D4B";

    [Fact]
    public void Frame_WithAnyBitFlipped_IsRejected()
    {
        IsAccepted(Convert.FromHexString(Frame)).ShouldBeTrue();
        for (int bit = 0; bit < 4 * Frame.Length; bit++)
        {
            byte[] frame = Convert.FromHexString(Frame);
            frame[bit / 8] ^= (byte)(1 << (bit % 8));

            IsAccepted(frame).ShouldBeFalse($"bit {bit}");
        }
    }

    private static bool IsAccepted(byte[] frame)
    {
        Span<byte> content = stackalloc byte[1_000];
        return new Lz4Codec().Decompress(frame, content, out int length) == DecompressStatus.Done
            && Lz4Codec.HasValidChecksums(frame, content[..length]);
    }
}
