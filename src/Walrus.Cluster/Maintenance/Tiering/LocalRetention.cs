using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;
using Walrus.ObjectStorage;

namespace Walrus.Cluster;

/// <summary>Drops the replicas of uploaded segments that are beyond their topic's local retention. Runs on the metadata leader.</summary>
internal sealed class LocalRetention(TierDependencies context, TierOwnership ownership)
{
    public const string Operation = "check before dropping replicas";

    private readonly ConcurrentDictionary<SegmentId, SegmentObject> _lost = new();

    /// <summary>
    /// The segments whose copy in the object store was found missing or truncated. They keep their replicas and must be uploaded again.
    /// </summary>
    public IEnumerable<SegmentId> Lost
    {
        get
        {
            foreach ((SegmentId id, SegmentObject stored) in _lost)
            {
                if (context.View.State.FindPartition(id.Partition)?.Find(id.Number)?.Object != stored)
                {
                    _ = _lost.TryRemove(id, out _);
                }
            }

            return _lost.Keys.OrderBy(static id => (id.Partition, id.Number.Value));
        }
    }

    public async Task<bool> DropAsync(CancellationToken cancellationToken)
    {
        (ClusterMetadata state, EntryTimestamp now) = (context.View.State, context.Now);
        (SegmentId Id, SegmentObject Object)[] expired =
        [
            .. (from item in TierPolicy.PartitionsOf(state)
                let retention = state.SettingsOf(state.Topics[item.Id.Topic]).Retention
                from segment in TierPolicy.Expired(item.Partition, item.Settings, now)
                let id = new SegmentId(item.Id, segment.Number)
                where _lost.GetValueOrDefault(id) != segment.Object
                where !TierPolicy.RetentionNeedsReplicas(item.Partition, segment, retention)
                select (id, segment.Object!)).Take(DropReplicas.CountMax),
        ];
        if (expired.Length == 0)
        {
            context.Log.Forget(Operation);
            return true;
        }

        return await ownership.CheckAsync(mayClaim: false, cancellationToken) is not null && await context.TryAsync(Operation, async () =>
        {
            List<StoredSegment> present = [];
            foreach ((SegmentId id, SegmentObject stored) in expired)
            {
                string key = $"{stored.KeyOf(state.FindTopic(id.Partition.Topic)!.Uuid, id.Partition.Number, id.Number)}";
                if (await context.Store.GetLengthAsync(key, cancellationToken) == stored.Length)
                {
                    present.Add(new StoredSegment(id.Partition, id.Number, stored.Generation));
                }
                else if (context.View.State.FindPartition(id.Partition)?.Find(id.Number)?.Object == stored)
                {
                    _lost[id] = stored;
                    context.Log.Damaged($"{context.Store.NameOf(key)} is missing or truncated, and its segment will be uploaded again");
                }
            }

            // If the proposal fails, the next check decides again which replicas to drop.
            if (present.Count > 0)
            {
                _ = await context.Proposer.ProposeAsync(new DropReplicas([.. present]), cancellationToken);
            }

            return WorkResult.Success;
        });
    }
}
