using Walrus.Broker.Frontends.Kafka;
using Walrus.Broker.Security;
using Walrus.Cluster.Tests;
using Walrus.Kafka;
using Walrus.Node.Tests.Fetching;
using Walrus.Testing;

namespace Walrus.Node.Tests.Commands;

public sealed class ControlledShutdownTests
{
    [Theory]
    [InlineData(999, false)]
    [InlineData(1_000, true)]
    public async Task Shutdown_AfterAMemberWasRedirected_WaitsOneSecondForItsNextHeartbeat(int elapsedMs, bool isDone)
    {
        await using FetchRig rig = await FetchRig.StartAsync(1, [Scene.On(1, 2, 3)]);
        ManualTime time = new();
        ControlledShutdown shutdown = new(rig.View, static () => Task.CompletedTask, time);
        ClientSession session = new("10.0.0.1", isSecure: false);
        shutdown.Opened(session);

        shutdown.Answered(session, ApiKey.Heartbeat, new HeartbeatResponse(KafkaError.NotCoordinator));
        time.Advance(TimeSpan.FromMilliseconds(elapsedMs));

        shutdown.RunAsync().IsCompletedSuccessfully.ShouldBe(isDone);
    }
}
