using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.ObjectStorage;
using Walrus.Storage.Topics.Times;

namespace Walrus.Simulation.Cluster;

/// <summary>The object store that all nodes share, and the invariants of tiered storage.</summary>
internal sealed class SimBucket(ClusterWorld world, TierPlan plan)
{
    private long? _beganAt;

    /// <summary>The requests that wait for a hung store. Null while the store responds.</summary>
    private List<Action>? _hung;

    public SortedDictionary<string, (byte[] Bytes, bool IsIntact)> Objects { get; } = new(StringComparer.Ordinal);

    public SortedSet<string> Uploads { get; } = new(StringComparer.Ordinal);

    public SimRandom Random => world.Loop.Random;

    private ClusterMetadata Newest => world.Oracle.Metadata.Newest;

    public void StartFaults() => _beganAt = world.Loop.Now;

    public void Hang() => _hung ??= [];

    public void StopFaults()
    {
        (List<Action>? waiting, _hung, _beganAt) = (_hung, null, null);
        waiting?.ForEach(static respond => respond());
    }

    public bool Fails() => _beganAt is not null && Random.Chance(plan.FaultsPerMille);

    /// <summary>Runs a request after a delay, even if its node has died or cancelled it. It can fail before or after its effect.</summary>
    public Task<T> RequestAsync<T>(Func<T> effect, CancellationToken cancellationToken)
    {
        TaskCompletionSource<T> response = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = world.Clock.CreateTimer(
            _ => Respond(effect, response), null, TimeSpan.FromMilliseconds(Random.Between(1, Fails() ? 700 : 6)),
            Timeout.InfiniteTimeSpan);
        return response.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Every record from the log start on is on a replica or in the named object, which is intact.</summary>
    public void Check(ClusterMetadata state)
    {
        foreach ((PartitionId id, TopicMetadata topic, PartitionMetadata partition) in state.Partitions())
        {
            foreach (SegmentMetadata segment in partition.Segments.Where(segment => segment.Object is not null))
            {
                SegmentKey key = segment.Object!.KeyOf(topic.Uuid, id.Number, segment.Number);
                if (!Objects.TryGetValue($"{key}", out (byte[] Bytes, bool IsIntact) stored) || !stored.IsIntact
                    || SegmentIndex.TryReadSummary(key, stored.Bytes) is not { } summary
                    || summary.First > Offset.Max(segment.Base, partition.Start) || summary.End != segment.SealedEnd)
                {
                    world.Loop.Fail(new ClusterViolationException("ReplicaOrObject", $"{id} names {key}, which is missing or corrupt."));
                }
            }
        }
    }

    /// <summary>Waits until no upload, replica drop or sweep is pending. Then stops tiering, so that replicas can be compared.</summary>
    public async Task WaitForIdleAndStopAsync(TimeSpan timeout)
    {
        bool areClocksRight = !world.Plan.HasWrongClocks;
        int doubting = world.Up.Values.Count(static node => node.Engine.DoubtsClock);
        if (doubting * 2 >= world.Up.Count || (doubting > 0 && !areClocksRight))
        {
            // A segment without arrival times is uploaded only when a majority of the clocks are trusted again, and agree.
            world.Loop.Skip(2 * StoreClock.ClockDoubt);
        }

        await world.UntilAsync(
            () => Newest.TierId != Guid.Empty && TierPolicy.PartitionsOf(Newest).All(item => PartitionTiers.Of(item.Partition).Local
                .All(segment => segment.Object is not null && (!areClocksRight || item.Partition.HoldsProducerState(segment)))),
            "all sealed segments to be uploaded and dropped",
            timeout);
        await world.UntilAsync(
            () => Uploads.Count == 0 && Objects.Keys.Count(key => key.StartsWith(SegmentKey.Root, StringComparison.Ordinal))
                == TierTotals.Of(Newest, default).Objects,
            "the bucket to hold only the named objects",
            timeout);
        await SetTieringAsync(isEnabled: false, timeout);
    }

    public async Task SetTieringAsync(bool isEnabled, TimeSpan timeout)
    {
        string? value = isEnabled ? "true" : null;
        foreach (TopicMetadata topic in Newest.Topics.Values.Where(static topic => !topic.IsInternal))
        {
            await world.ConfigureAsync(topic.Name, own => own with { Extra = own.Extra.With(TierSettings.Enable, value)! }, timeout);
        }
    }

    private void Respond<T>(Func<T> effect, TaskCompletionSource<T> response)
    {
        if (_hung is not null)
        {
            _hung.Add(() => Respond(effect, response));
            return;
        }

        TimeSpan? elapsed = _beganAt is { } began ? new TimeSpan(world.Loop.Now - began) : null;
        if ((elapsed >= plan.Outage.From && elapsed < plan.Outage.To) || Fails())
        {
            response.SetException(new ObjectStoreException("the simulated store is down"));
            return;
        }

        int before = Objects.Count;
        T result = effect();
        if (Objects.Count < before)
        {
            Check(Newest);
        }

        _ = Fails() ? response.TrySetException(new ObjectStoreException("the response was lost")) : response.TrySetResult(result);
    }
}
