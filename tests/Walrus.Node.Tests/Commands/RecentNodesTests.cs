using Walrus.Broker.Frontends.Kafka.Topics;
using Walrus.Testing;

namespace Walrus.Node.Tests.Commands;

public sealed class RecentNodesTests
{
    [Fact]
    public void Has_NodeThatFallsSilent_StaysForAWhileAndComesBackAtOnce()
    {
        ManualTime time = new();
        RecentNodes nodes = new(time);
        NodeId node = new(2);
        nodes.Has(node, isLive: true).ShouldBeTrue();
        time.Advance(TimeSpan.FromHours(1));
        nodes.Has(node, isLive: false).ShouldBeTrue("it answered until now");
        time.Advance(TimeSpan.FromSeconds(8));
        nodes.Has(node, isLive: false).ShouldBeTrue();
        time.Advance(TimeSpan.FromSeconds(2));
        nodes.Has(node, isLive: false).ShouldBeFalse();
        nodes.Has(node, isLive: true).ShouldBeTrue();
        nodes.Has(node, isLive: false).ShouldBeTrue("its silence counts anew");
    }
}
