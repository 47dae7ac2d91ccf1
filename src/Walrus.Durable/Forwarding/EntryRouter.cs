using Walrus.Durable.Outbox;

namespace Walrus.Durable.Forwarding;

/// <summary>Chooses the partitions of entries in log order, and follows each topic's partition count and partitioner.</summary>
internal sealed class EntryRouter(EntryStore store, IDurableTarget target, TimeProvider time)
{
    private static readonly TimeSpan RouteMaxAge = TimeSpan.FromMinutes(1);

    private readonly Dictionary<TopicName, (RouteHistory Routes, long? CheckedAt)> _topics = [];

    /// <summary>An earlier run may have sent the entries below this number, so their routes must not change.</summary>
    private readonly long _firstNew = store.End;

    /// <summary>Returns the entry's partition.</summary>
    /// <exception cref="TargetException">The topic has no route yet, and the broker cannot give one.</exception>
    public async ValueTask<int> ChooseAsync(StoredEntry entry, CancellationToken cancellationToken)
    {
        if (!_topics.TryGetValue(entry.Topic, out (RouteHistory Routes, long? CheckedAt) topic))
        {
            topic.Routes = store.RoutesOf(entry.Topic, target.OriginalPartitioner);
        }

        bool isStale = topic.CheckedAt is not { } checkedAt || time.GetElapsedTime(checkedAt) >= RouteMaxAge;
        if (topic.Routes.Latest is null || (isStale && entry.Number >= _firstNew))
        {
            topic.Routes = await RefreshAsync(entry, topic.Routes, cancellationToken).ConfigureAwait(false);
            topic.CheckedAt = time.GetTimestamp();
        }

        _topics[entry.Topic] = topic;
        return topic.Routes.At(entry.Number).PartitionOf(entry);
    }

    private async Task<RouteHistory> RefreshAsync(StoredEntry entry, RouteHistory known, CancellationToken cancellationToken)
    {
        Route current;
        try
        {
            current = await target.FindRouteAsync(entry.Topic, cancellationToken).ConfigureAwait(false);
        }
        catch (TargetException) when (known.Latest is not null)
        {
            return known; // Waiting would block the other topics too. The partition's sender reports the error.
        }

        if (current == known.Latest)
        {
            return known;
        }

        RouteHistory changed = known.With(entry.Number, current, oldest: store.Start);
        await store.SetRoutesAsync(entry.Topic, changed).ConfigureAwait(false);
        return changed;
    }
}
