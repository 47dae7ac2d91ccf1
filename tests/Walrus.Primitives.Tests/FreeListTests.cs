namespace Walrus.Primitives.Tests;

public sealed class FreeListTests
{
    [Fact]
    public void Keep_BeyondTheBound_RefusesUntilOneIsTaken()
    {
        FreeList<string> list = new(keptMax: 2);
        list.Take().ShouldBeNull();

        list.Keep("a").ShouldBeTrue();
        list.Keep("b").ShouldBeTrue();
        list.Keep("c").ShouldBeFalse();
        list.Take().ShouldBe("a");
        list.Keep("d").ShouldBeTrue();
        list.Keep("e").ShouldBeFalse();

        new[] { list.Take(), list.Take(), list.Take() }.ShouldBe(["b", "d", null]);
    }
}
