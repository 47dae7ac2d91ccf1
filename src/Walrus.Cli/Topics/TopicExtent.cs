using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Topics;

/// <summary>A partition's readable offset range (end exclusive).</summary>
internal readonly record struct TopicExtent(Offset Start, Offset End)
{
    public long Count => End - Start;

    /// <summary>The number of partitions in the topic.</summary>
    public int Partitions { get; init; }

    /// <summary>Reads the offset range from a STATE response.</summary>
    public static async Task<TopicExtent> FindAsync(WalrusClient client, string topic, int partition, CancellationToken cancellationToken)
    {
        var state = await client.StateAsync(topic, cancellationToken);
        var map = SegmentMap.Of(new TopicName(topic), state, partition);
        var end = state.Partitions[partition].ReadableEnd ?? throw new ServerErrorException(ErrorTexts.EndUnavailable);
        return new TopicExtent(new Offset(map.StartOffset), new Offset(end)) { Partitions = state.Partitions.Count };
    }
}
