using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Topics;

/// <summary>A partition's readable offset range (end exclusive).</summary>
internal readonly record struct TopicExtent(Offset Start, Offset End)
{
    public long Count => End - Start;

    /// <summary>The number of partitions in the topic, or 0 if the server does not report it.</summary>
    public int Partitions { get; init; }

    /// <summary>
    /// Reads the offset range from a STATE response. The original Walrus server (nubskr/walrus) omits the end offset, so in that case FETCH
    /// requests search for it.
    /// </summary>
    public static async Task<TopicExtent> FindAsync(WalrusClient client, string topic, int partition, CancellationToken cancellationToken)
    {
        while (true)
        {
            var state = await client.StateAsync(topic, cancellationToken);
            if (partition < state.Partitions.Count)
            {
                var told = state.Partitions[partition];
                return told.ReadableEnd is { } end
                    ? new TopicExtent(new Offset(told.StartOffset), new Offset(end)) { Partitions = state.Partitions.Count }
                    : throw new ServerErrorException(ErrorTexts.EndUnavailable);
            }

            var search = new SegmentEndSearch();
            while (!search.IsDone)
            {
                var entry = await client.FetchAsync(topic, state.CurrentSegment, search.Probe, partition, cancellationToken);
                search.Found(entry is not null);
            }

            // Repeat the search if a rollover sealed the segment while it was being searched.
            var after = await client.StateAsync(topic, cancellationToken);
            if (after.CurrentSegment == state.CurrentSegment)
            {
                var gone = state.LastSealedEntryOffset - state.SealedSegments.Values.Sum();
                return new TopicExtent(new Offset(Math.Max(0, gone)), new Offset(state.LastSealedEntryOffset + search.End));
            }
        }
    }
}
