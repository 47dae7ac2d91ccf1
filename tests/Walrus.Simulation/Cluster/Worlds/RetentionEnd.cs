using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>Turns retention off, as an operator would, so that the audit sees a stable start offset in each partition.</summary>
internal sealed class RetentionEnd(ClusterWorld world)
{
    /// <summary>Exceeds the time that an earlier trim can be in flight in a healed network.</summary>
    private static readonly TimeSpan UnderWayMax = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// Even with wrong clocks, age retention must delete the sealed segments. The exception is a segment with too many replicas that
    /// distrust their clocks, which they do for an hour.
    /// </summary>
    public Task DemandOldOnesGoneAsync(TimeSpan patience)
    {
        (PartitionId Id, Offset End)[] aging =
        [
            .. from item in world.Oracle.Metadata.Newest.Partitions()
               where !item.Topic.IsInternal && item.Topic.Configuration.Retention?.AgeMax is not null
               select (item.Id, item.Partition.Segments.First(segment => !segment.IsSealed || IsHeldBack(segment)).Base),
        ];
        return world.UntilAsync(
            () => aging.All(item => world.Oracle.Metadata.Newest.FindPartition(item.Id)!.Start >= item.End),
            "old records to expire",
            patience);
    }

    private TopicConfiguration Unlimited =>
        TopicConfiguration.Default with { Extra = world.Plan.Tier?.Settings ?? ExtraTopicSettings.None };

    /// <summary>A tiered segment can lose its replicas, and then expires by absolute times, which a wrong clock shifts.</summary>
    private bool IsHeldBack(SegmentMetadata segment) => world.Plan.Tier is not null
        || segment.Replicas.Nodes.Count(node => world.Up.GetValueOrDefault((int)node.Value)?.Engine.DoubtsClock != true)
        <= segment.Replicas.Count / 2;

    public async Task StopAsync(TimeSpan patience)
    {
        long began = world.Clock.GetTimestamp();
        while (world.Nodes.Any(node => world.Up.GetValueOrDefault(node)?.View.State is not { } state || state.Topics.Values.Any(IsTrimmed)))
        {
            if (world.Clock.GetElapsedTime(began) > patience)
            {
                throw new ClusterViolationException("Progress", $"retention could not be turned off. {world.Describe()}");
            }

            if (world.Any() is { } node && node.View.State.Topics.Values.FirstOrDefault(IsTrimmed) is { } topic)
            {
                _ = await node.AskAsync(
                    asked => asked.Proposer.ProposeAsync(
                        new ConfigureTopic(topic.Id, topic.ConfigurationVersion, Unlimited),
                        CancellationToken.None), world.Clock, patience);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(5), world.Clock);
        }

        await Task.Delay(UnderWayMax, world.Clock);
    }

    private static bool IsTrimmed(TopicMetadata topic) => !topic.IsInternal && topic.Configuration.Retention is not null;
}
