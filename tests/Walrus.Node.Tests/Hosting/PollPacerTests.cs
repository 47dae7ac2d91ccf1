using Walrus.Broker.Frontends.Http.Api;

namespace Walrus.Node.Tests.Hosting;

public sealed class PollPacerTests
{
    [Theory]
    [InlineData(5, 99, "xxxxxxxxxxx")]
    [InlineData(800, 99, "x.x.x.x.x.x")]
    [InlineData(100_000, 99, "x....x....x")]
    [InlineData(2_000, 2, "x.xxx....x.")]
    public void Tick_WithManyTopics_PollsLessOftenExceptAfterAChange(int topics, int changeAt, string expected)
    {
        PollPacer pacer = new(0);

        string.Concat(expected.Select((_, tick) => pacer.Tick(topics, tick < changeAt ? 0 : 1) ? 'x' : '.')).ShouldBe(expected);
    }
}
