using Walrus.Storage.Batches;

namespace Walrus.Storage.Tests.Compression;

/// <summary>What is decided before anything is compressed.</summary>
public sealed class ChoiceTests
{
    [Theory]
    [InlineData("none", "None", 0)]
    [InlineData("auto", "Zstd", CodecChoice.ZstdLevelDefault)]
    [InlineData("zstd:7", "Zstd", 7)]
    [InlineData("lz4", "Lz4", 0)]
    [InlineData("lz4:9", "Lz4", 9)]
    [InlineData("gzip", "Gzip", 1)]
    [InlineData("brotli", "Brotli", CodecChoice.BrotliLevelDefault)]
    public void Choice_OfWhatIsAsked_HasItsLevelOrTheDefault(string asked, string expected, int level)
    {
        PackCompression.TryParse(asked, out PackCompression compression).ShouldBeTrue();
        CodecChoice choice = CodecChoice.Of(compression);
        (choice.Code.ToString(), choice.Level).ShouldBe((expected, level));
    }

    [Theory]
    [InlineData(1, 4, 0, true)] // Only the file that is being packed is full.
    [InlineData(1, 4, 100, true)]
    [InlineData(2, 4, 50, true)] // Half of the other three is left.
    [InlineData(2, 4, 51, false)]
    [InlineData(3, 4, 0, false)]
    [InlineData(1, 2, 50, true)]
    [InlineData(1, 2, 51, false)]
    [InlineData(0, 4, 100, true)] // At shutdown: the current file itself is packed.
    [InlineData(900, 1024, 0, false)]
    [InlineData(5, 4, 0, false)] // The ring may exceed its bound for a while after an open.
    public void HasTime_WhileHalfOfTheRingIsFree(int full, int files, long current, bool hasTime) =>
        CompressionPolicy.HasTime(new PackPressure(full, files, current, FileBytes: 100)).ShouldBe(hasTime);

    [Theory]
    [InlineData("none")]
    [InlineData("auto")]
    [InlineData("zstd")]
    [InlineData("zstd:1")]
    [InlineData("zstd:19")]
    [InlineData("lz4:0")]
    [InlineData("lz4:12")]
    [InlineData("gzip:9")]
    [InlineData("brotli:11")]
    public void TryParse_GoodText_PrintsBack(string text)
    {
        PackCompression.TryParse(text, out PackCompression compression).ShouldBeTrue();
        compression.ToString().ShouldBe(text);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("zip")]
    [InlineData("ZSTD")]
    [InlineData("zstd:")]
    [InlineData("zstd:0")]
    [InlineData("zstd:20")]
    [InlineData("zstd:-1")]
    [InlineData("zstd:1:2")]
    [InlineData("lz4:13")]
    [InlineData("gzip:0")]
    [InlineData("gzip:10")]
    [InlineData("brotli:12")]
    [InlineData("none:1")]
    [InlineData("auto:1")]
    [InlineData("snappy")]
    public void TryParse_BadText_IsRefused(string? text)
    {
        PackCompression.TryParse(text, out PackCompression compression).ShouldBeFalse();
        text.ShouldNotBe("none");
        _ = compression;
    }

    [Fact]
    public void Of_LevelThatTheCodecLacks_Throws()
    {
        Should.Throw<ArgumentOutOfRangeException>(() => PackCompression.Of(PackCodec.Lz4, 13));
        Should.Throw<ArgumentOutOfRangeException>(() => PackCompression.Of((PackCodec)99));
        PackCompression.Of(PackCodec.Zstd, 3).ShouldBe(PackCompression.Of(PackCodec.Zstd, 3));
    }
}
