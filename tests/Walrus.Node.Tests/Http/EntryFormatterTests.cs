using System.Text;
using Walrus.Broker.Frontends.Http.Api;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Node.Tests.Http;

/// <summary>Bytes as people read them, and whether an entry holds what is looked for.</summary>
public sealed class EntryFormatterTests
{
    [Theory]
    [InlineData("plain", 100, "plain")]
    [InlineData("", 100, "")]
    [InlineData("тема", 8, "тема")]
    [InlineData("тема", 7, "тем")] // A cut goes between characters.
    [InlineData("a😀", 3, "a")]
    [InlineData("{\"id\":9007199254740993}", 100, "{\"id\":9007199254740993}")]
    public void Of_Text_ShowsWholeCharacters(string text, int bytesMax, string shown)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        EntryFormatter.Of(bytes, bytesMax).ShouldBe(new ApiBytes(shown, null, bytes.Length));
    }

    [Fact]
    public void Of_OtherBytes_ShowsThemInBase64() =>
        EntryFormatter.Of([0xFF, 0x00, 0x80], 2).ShouldBe(new ApiBytes(null, Convert.ToBase64String([0xFF, 0x00]), 3));

    [Theory]
    [InlineData("alu", true)]
    [InlineData("ey-1", true)]
    [InlineData("trace", true)]
    [InlineData("t-7", true)]
    [InlineData("Value", false)]
    public void Contains_LooksAtValueKeyAndHeaders(string sought, bool isThere)
    {
        Entry entry = new(new Offset(1), default, "value"u8.ToArray())
        {
            Key = "key-1"u8.ToArray(),
            Headers = [new EntryHeader("empty", null), new EntryHeader("trace", "t-7"u8.ToArray())],
        };
        new EntryFilter(new RecordFilter(sought, RecordParts.All)).Matches(entry).ShouldBe(isThere);
    }
}
