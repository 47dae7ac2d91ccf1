using System.Text;

namespace Walrus.Protocol.Tests;

public sealed class TopicNameCacheTests
{
    [Fact]
    public void TryGet_MoreNamesThanPlaces_ReturnsTheRightOne()
    {
        TopicNameCache names = new();
        for (int round = 0; round < 2; round++)
        {
            for (int i = 0; i < 1_000; i++)
            {
                names.TryGet(Encoding.ASCII.GetBytes($"topic-{i}"), out TopicName name).ShouldBeTrue();
                name.Value.ShouldBe($"topic-{i}");
            }
        }
    }

    [Fact]
    public void TryGet_ByThreadsWhoseNamesShareOnePlace_GivesEachItsOwn()
    {
        TopicNameCache names = new(places: 1);
        Parallel.For(0, 4, thread =>
        {
            string own = $"topic-{thread}";
            byte[] bytes = Encoding.ASCII.GetBytes(own);
            Enumerable.Range(0, 100_000).Count(_ => names.TryGet(bytes, out TopicName name) && name.Value == own).ShouldBe(100_000);
        });
    }

    [Theory]
    [InlineData("logs")]
    [InlineData("тема")]
    public void TryGet_SameName_ReturnsTheSameString(string name)
    {
        TopicNameCache names = new();
        names.TryGet(Encoding.UTF8.GetBytes(name), out TopicName first);
        names.TryGet(Encoding.UTF8.GetBytes(name), out TopicName second);
        first.Value.ShouldBe(name);
        ReferenceEquals(first.Value, second.Value).ShouldBeTrue();
    }

    [Fact]
    public void TryGet_NoName_IsFalse()
    {
        TopicNameCache names = new();
        names.TryGet([], out _).ShouldBeFalse();
        names.TryGet("a b"u8, out _).ShouldBeFalse();
        names.TryGet(new byte[10_000], out _).ShouldBeFalse();
    }
}
