using Microsoft.Extensions.DependencyInjection;
using Walrus.Testing;

namespace Walrus.Storage.Tests.Engine;

public sealed class ServiceCollectionTests : IDisposable
{
    private readonly TempDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Log_OfAnApplication_IsOneAndIsClosedWithIt()
    {
        LogEngine log;
        await using (ServiceProvider services =
            new ServiceCollection().AddWalrusLog(new LogOptions { Directory = _directory.File("log") }).BuildServiceProvider())
        {
            log = services.GetRequiredService<LogEngine>();
            services.GetRequiredService<LogEngine>().ShouldBeSameAs(log);
            Topic topic = await log.CreateTopicAsync(new TopicName("orders"));

            AppendResult stored = await topic.Partitions[0].AppendAsync([new NewEntry("one"u8.ToArray()), new NewEntry("two"u8.ToArray())]);

            (stored.First.Value, stored.Last.Value).ShouldBe((0, 1));
        }

        log.State.ShouldBe(EngineState.Closed);
    }
}
