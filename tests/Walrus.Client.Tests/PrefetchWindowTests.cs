namespace Walrus.Client.Tests;

public sealed class PrefetchWindowTests
{
    [Theory]
    [InlineData(0, 0, 4)]
    [InlineData(0, 3, 7)]
    [InlineData(0, 5_000, 1_004)]
    [InlineData(10, 5_000, 44)]
    [InlineData(1_000, 5_000, 4)]
    public void Size_AfterHandlerCalls_CoversATenthOfASecond(int handlerMs, int calls, int size)
    {
        PrefetchWindow window = new(concurrency: 4, max: 1_000);

        for (int call = 0; call < calls; call++)
        {
            window.Observe(TimeSpan.FromMilliseconds(handlerMs));
        }

        window.Size.ShouldBe(size);
    }
}
