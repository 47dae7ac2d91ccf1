using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>The active native groups of one coordinator.</summary>
internal sealed class ActiveQueues(CursorCoordinator owner)
{
    /// <summary>An active group has more state for each partition than a stored one.</summary>
    private const int ActiveBytesFactor = 5;

    private readonly Lock _gate = new();
    private readonly Dictionary<QueueKey, ActiveQueue> _live = [];
    private readonly Dictionary<QueueKey, long> _unstored = [];
    private long _unstoredBytes;
    private ClusterMetadata? _sweptAt;

    /// <summary>The estimated heap use of the groups that poll, but are not stored because they have never received a record.</summary>
    public long UnstoredBytes => Interlocked.Read(ref _unstoredBytes);

    /// <summary>
    /// Takes over the in-flight deliveries of this node's previous coordinator. Also loads the groups with failed records, which count
    /// against the node's limit and may await their dead letters. Call before the first request.
    /// </summary>
    public void Inherit(QueueStateTable table)
    {
        foreach ((QueueKey key, QueueDeliveries deliveries) in table.Inherited)
        {
            _live.Add(key, new ActiveQueue(owner, key, deliveries));
        }

        table.Inherited.Clear();
        foreach (QueueKey key in table.Keys.Where(key => table.Find(key)!.Partitions.Values.Any(static part => !part.Failures.IsEmpty)))
        {
            _ = Find(key);
        }
    }

    /// <summary>Dispatches a request to its group.</summary>
    public void Take(PendingQueueRequest turn)
    {
        QueueKey key = turn.Question.Key;
        if (turn.Question.Verb == QueueVerb.List)
        {
            _ = ListAsync(turn);
            return;
        }

        if (turn.Question is { IsForEntries: true, Member: 0 } && !TryAdmit(key))
        {
            turn.Complete(QueueRpcResponse.Rejected(CursorCoordinator.GroupMemoryFull));
            return;
        }

        while (Find(key) is { } group)
        {
            if (group.TryTake(turn))
            {
                return;
            }
        }

        turn.Complete(QueueRpcResponse.Changing);
    }

    /// <summary>Returns the in-flight record count per active group and partition.</summary>
    public Dictionary<QueueKey, Dictionary<PartitionNumber, int>> InFlight() =>
        All().ToDictionary(static group => group.Key, static group => group.Value.InFlight);

    /// <summary>Evicts idle groups, and loads the queues that must report deleted records. Not thread-safe.</summary>
    public void Sweep()
    {
        ClusterMetadata state = owner.Context.View.State;
        if (!ReferenceEquals(state, _sweptAt))
        {
            _sweptAt = state;
            foreach (QueueKey key in owner.FindTrimmedGroups(state))
            {
                _ = Find(key);
            }
        }

        lock (_gate)
        {
            foreach ((QueueKey key, ActiveQueue group) in _live)
            {
                if (group.TryRetire())
                {
                    _live.Remove(key);
                }
            }

            foreach ((QueueKey key, long bytes) in _unstored)
            {
                if (!_live.ContainsKey(key) || owner.HasGroup(key))
                {
                    _unstored.Remove(key);
                    Interlocked.Add(ref _unstoredBytes, -bytes);
                }
            }
        }
    }

    /// <summary>
    /// Stops all groups, and saves their in-flight deliveries in <paramref name="inherited"/>. Pass null unless this node also runs the
    /// next coordinator.
    /// </summary>
    public void Retire(Dictionary<QueueKey, QueueDeliveries>? inherited)
    {
        foreach ((QueueKey key, ActiveQueue group) in All())
        {
            group.Retire(QueueRpcResponse.Changing);
            if (inherited is not null && group.HandOn() is { } deliveries)
            {
                inherited.Add(key, deliveries);
            }
        }
    }

    /// <inheritdoc cref="ActiveQueue.EndWaits"/>
    public void EndWaits(NodeId node)
    {
        foreach ((_, ActiveQueue group) in All())
        {
            group.EndWaits(node);
        }
    }

    /// <summary>Counts a group that is about to poll without being stored. Returns false if there is no memory for it.</summary>
    private bool TryAdmit(QueueKey key)
    {
        lock (_gate)
        {
            if (_unstored.ContainsKey(key) || owner.HasGroup(key))
            {
                return true;
            }
        }

        long bytes = ActiveBytesFactor * QueueStateTable.BytesOfGroup(owner.Context.View.State.FindTopic(key.Topic));
        if (!owner.Context.MayAddGroup(bytes))
        {
            return false;
        }

        lock (_gate)
        {
            Interlocked.Add(ref _unstoredBytes, _unstored.TryAdd(key, bytes) ? bytes : 0);
            return true;
        }
    }

    /// <summary>
    /// Returns a group's in-memory instance, creating it if needed. Returns null once the coordinator has stopped. A group is closed and
    /// removed under the same lock, so a caller that retries never gets the same closed instance.
    /// </summary>
    private ActiveQueue? Find(QueueKey key)
    {
        lock (_gate)
        {
            ActiveQueue? group = null;
            if (!owner.IsOver && !_live.TryGetValue(key, out group))
            {
                _live.Add(key, group = new ActiveQueue(owner, key, new QueueDeliveries(owner.FindGroup(key))));
            }

            return group;
        }
    }

    private async Task ListAsync(PendingQueueRequest turn)
    {
        QueueRpcResponse list = owner.IsOver
            ? QueueRpcResponse.Changing
            : QueueRpcResponse.Done with { Names = [.. owner.GroupsOf(turn.Question.Topic)] };
        turn.Complete(await owner.IsStillOwnerAsync() ? list : QueueRpcResponse.Unconfirmed);
    }

    private KeyValuePair<QueueKey, ActiveQueue>[] All()
    {
        lock (_gate)
        {
            return [.. _live];
        }
    }
}
