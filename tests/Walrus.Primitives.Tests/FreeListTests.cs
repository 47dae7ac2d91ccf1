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
        string? first = list.Take();
        list.Keep("d").ShouldBeTrue();
        list.Keep("e").ShouldBeFalse();

        new[] { first, list.Take(), list.Take() }.ShouldBe(["a", "b", "d"], ignoreOrder: true);
        list.Take().ShouldBeNull();
    }

    [Fact]
    public void Take_ByManyThreads_GivesEachObjectToOneAtATimeAndLosesNone()
    {
        const int Objects = 16;
        const int Threads = 4;
        const int Rounds = 100_000;
        FreeList<long[]> list = new(keptMax: 1_024);
        for (int i = 0; i < Objects; i++)
        {
            list.Keep([0]).ShouldBeTrue();
        }

        long uses = 0;
        Parallel.For(0, Threads, thread =>
        {
            for (int round = 0; round < Rounds; round++)
            {
                if (list.Take() is { } counter)
                {
                    counter[0]++; // Not atomic: two holders would lose counts.
                    Interlocked.Increment(ref uses);
                    list.Keep(counter).ShouldBeTrue();
                }
            }
        });

        long[][] left = [.. Enumerable.Range(0, Objects + 1).Select(_ => list.Take()).OfType<long[]>()];
        left.Length.ShouldBe(Objects);
        left.Distinct().Count().ShouldBe(Objects);
        left.Sum(counter => counter[0]).ShouldBe(uses);
    }
}
