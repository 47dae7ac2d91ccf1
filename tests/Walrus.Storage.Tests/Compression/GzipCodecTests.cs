using Walrus.Storage.Batches;

namespace Walrus.Storage.Tests.Compression;

public sealed class GzipCodecTests
{
    private const string Empty = "1F8B080000000000000303000000000000000000";
    private const string EmptyStoredBlock = "1F8B0800000000000003010000FFFF0000000000000000";

    /// <summary>Other bytes, which end with the size of the content.</summary>
    private const string Padding = "AABB05000000";

    private readonly GzipCodec _codec = new();

    [Theory]
    [InlineData("", "", true, true)]
    [InlineData("", Empty, true, true)]
    [InlineData(Empty, "", false, true)]
    [InlineData("", Padding, false, true)]
    [InlineData("", Padding + Empty, false, true)]
    [InlineData("", EmptyStoredBlock, false, false)]
    [InlineData("", "AABB", false, false)]
    public void Member_BetweenOtherBytes_IsReadAsEarlierReleasesReadIt(string before, string after, bool isAccepted, bool isReadable)
    {
        byte[] member = new byte[64];
        int length = _codec.Compress("hello"u8, member, level: 6);
        byte[] compressed = [.. Convert.FromHexString(before), .. member[..length], .. Convert.FromHexString(after)];
        byte[] plain = new byte[5];

        (_codec.DecompressStrictly(compressed, plain, out _) == DecompressStatus.Done).ShouldBe(isAccepted);
        (_codec.Decompress(compressed, plain, out _) == DecompressStatus.Done).ShouldBe(isReadable);
        plain.ShouldBe("hello"u8.ToArray());
    }
}
