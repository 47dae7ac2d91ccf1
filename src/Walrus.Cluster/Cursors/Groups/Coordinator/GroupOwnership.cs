namespace Walrus.Cluster;

/// <summary>The groups of one partition of the cursor topic, for as long as <paramref name="owner"/> is it.</summary>
internal sealed class GroupOwnership(CursorOwnership owner)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<GroupKey, LiveGroup> _live = [];

    /// <summary>Goes on with what consumers had at the rollover, and empties <paramref name="inherited"/>. Before the first call.</summary>
    public void Inherit(Dictionary<GroupKey, GroupDeliveries> inherited)
    {
        foreach ((GroupKey key, GroupDeliveries book) in inherited)
        {
            _live.Add(key, new LiveGroup(owner, key, book));
        }

        inherited.Clear();
    }

    /// <summary>Takes a call in.</summary>
    public void Take(GroupTurn turn)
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

        turn.Complete(GroupAnswer.Changing);
    }

    /// <summary>What consumers have at the moment, of each group that is in use.</summary>
    public Dictionary<GroupKey, Dictionary<PartitionNumber, int>> InFlight() => All().ToDictionary(static group => group.Key, static group => group.Value.InFlight);

    /// <summary>Forgets idle groups.</summary>
    public void Sweep()
    {
        lock (_gate)
        {
            foreach ((GroupKey key, LiveGroup group) in _live)
            {
                if (group.TryRetire())
                {
                    _live.Remove(key);
                }
            }
        }
    }

    /// <summary>The owner is one no longer. What consumers have goes into <paramref name="inherited"/>, if this node owns the next segment.</summary>
    public void Retire(Dictionary<GroupKey, GroupDeliveries>? inherited)
    {
        foreach ((GroupKey key, LiveGroup group) in All())
        {
            group.Retire(GroupAnswer.Changing);
            if (inherited is not null && group.HandOn() is { } book)
            {
                inherited.Add(key, book);
            }
        }
    }

    /// <inheritdoc cref="LiveGroup.EndWaits"/>
    public void EndWaits(NodeId node)
    {
        foreach ((_, LiveGroup group) in All())
        {
            group.EndWaits(node);
        }
    }

    /// <summary>
    /// The group in use; null when the owner is one no longer. One that closes is swept out under the lock, or its owner is over: the next look does not find
    /// it again.
    /// </summary>
    private LiveGroup? Find(GroupKey key)
    {
        lock (_gate)
        {
            LiveGroup? group = null;
            if (!owner.IsOver && !_live.TryGetValue(key, out group))
            {
                _live.Add(key, group = new LiveGroup(owner, key, new GroupDeliveries(owner.FindGroup(key))));
            }

            return group;
        }
    }

    private async Task ListAsync(GroupTurn turn)
    {
        GroupAnswer list = owner.IsOver ? GroupAnswer.Changing : GroupAnswer.Done with { Names = [.. owner.GroupsOf(turn.Question.Topic)] };
        turn.Complete(await owner.IsStillOwnerAsync() ? list : GroupAnswer.Unconfirmed);
    }

    private KeyValuePair<GroupKey, LiveGroup>[] All()
    {
        lock (_gate)
        {
            return [.. _live];
        }
    }
}
