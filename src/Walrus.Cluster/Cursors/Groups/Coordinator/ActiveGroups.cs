namespace Walrus.Cluster;

/// <summary>The active native groups of one coordinator.</summary>
internal sealed class ActiveGroups(CursorCoordinator owner)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<GroupKey, ActiveGroup> _live = [];

    /// <summary>
    /// Takes over the in-flight deliveries of this node's previous coordinator. Also loads the groups with failed records, which count
    /// against the node's limit and may await their dead letters. Call before the first request.
    /// </summary>
    public void Inherit(GroupTable table)
    {
        foreach ((GroupKey key, GroupDeliveries deliveries) in table.Inherited)
        {
            _live.Add(key, new ActiveGroup(owner, key, deliveries));
        }

        table.Inherited.Clear();
        foreach (GroupKey key in table.Keys.Where(key => table.Find(key)!.Partitions.Values.Any(static part => !part.Failures.IsEmpty)))
        {
            _ = Find(key);
        }
    }

    /// <summary>Dispatches a request to its group.</summary>
    public void Take(QueuedGroupRequest turn)
    {
        GroupKey key = turn.Question.Key;
        if (turn.Question.Verb == GroupVerb.List)
        {
            _ = ListAsync(turn);
            return;
        }

        while (Find(key) is { } group)
        {
            if (group.TryTake(turn))
            {
                return;
            }
        }

        turn.Complete(GroupRpcResponse.Changing);
    }

    /// <summary>Returns the in-flight record count per active group and partition.</summary>
    public Dictionary<GroupKey, Dictionary<PartitionNumber, int>> InFlight() =>
        All().ToDictionary(static group => group.Key, static group => group.Value.InFlight);

    /// <summary>Evicts idle groups.</summary>
    public void Sweep()
    {
        lock (_gate)
        {
            foreach ((GroupKey key, ActiveGroup group) in _live)
            {
                if (group.TryRetire())
                {
                    _live.Remove(key);
                }
            }
        }
    }

    /// <summary>
    /// Stops all groups, and saves their in-flight deliveries in <paramref name="inherited"/>. Pass null unless this node also runs the
    /// next coordinator.
    /// </summary>
    public void Retire(Dictionary<GroupKey, GroupDeliveries>? inherited)
    {
        foreach ((GroupKey key, ActiveGroup group) in All())
        {
            group.Retire(GroupRpcResponse.Changing);
            if (inherited is not null && group.HandOn() is { } deliveries)
            {
                inherited.Add(key, deliveries);
            }
        }
    }

    /// <inheritdoc cref="ActiveGroup.EndWaits"/>
    public void EndWaits(NodeId node)
    {
        foreach ((_, ActiveGroup group) in All())
        {
            group.EndWaits(node);
        }
    }

    /// <summary>
    /// Returns a group's in-memory instance, creating it if needed. Returns null once the coordinator has stopped. A group is closed and
    /// removed under the same lock, so a caller that retries never gets the same closed instance.
    /// </summary>
    private ActiveGroup? Find(GroupKey key)
    {
        lock (_gate)
        {
            ActiveGroup? group = null;
            if (!owner.IsOver && !_live.TryGetValue(key, out group))
            {
                _live.Add(key, group = new ActiveGroup(owner, key, new GroupDeliveries(owner.FindGroup(key))));
            }

            return group;
        }
    }

    private async Task ListAsync(QueuedGroupRequest turn)
    {
        GroupRpcResponse list = owner.IsOver
            ? GroupRpcResponse.Changing
            : GroupRpcResponse.Done with { Names = [.. owner.GroupsOf(turn.Question.Topic)] };
        turn.Complete(await owner.IsStillOwnerAsync() ? list : GroupRpcResponse.Unconfirmed);
    }

    private KeyValuePair<GroupKey, ActiveGroup>[] All()
    {
        lock (_gate)
        {
            return [.. _live];
        }
    }
}
