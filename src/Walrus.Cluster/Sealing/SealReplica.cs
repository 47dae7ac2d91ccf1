namespace Walrus.Cluster;

/// <summary>What a coordinator knows of one replica.</summary>
internal sealed class SealReplica(NodeId node, bool isRemoved = false)
{
    private TimeSpan _pause = Limits.SealRetryMin;

    public NodeId Node { get; } = node;

    /// <summary>What it holds durably, once it has promised; never less than it has said before. Null before, and when it cannot vouch.</summary>
    public Offset? End { get; private set; }

    /// <summary>It lost or cannot read its copy. Nothing that it says counts any more in this attempt, late answers from before the loss included.</summary>
    public bool MaybeTruncated { get; private set; } = isRemoved;

    /// <summary>
    /// What it holds now, having promised, though it cannot vouch that it is all it ever had. Counts only when no replica is left that could know more.
    /// </summary>
    public Offset? Doubtful { get; private set; }

    /// <summary>What it holds durably, whether it vouches for that or not.</summary>
    public Offset? Held => End ?? Doubtful;

    /// <summary>Its <see cref="End"/> is what the fsync schedule has left of it, and may have been more.</summary>
    public bool IsWhatIsLeft { get; set; }

    /// <summary>The metadata has removed its node: it never answers again.</summary>
    public bool IsRemoved { get; } = isRemoved;

    /// <summary>It has answered, or is known not to answer now: the coordinator does not wait for it.</summary>
    public bool IsHeard { get; private set; } = isRemoved;

    /// <summary>A question, or a part to complete it with, is on its way.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>Before this it is not asked again.</summary>
    public TimeSpan RetryAt { get; private set; }

    public void Begin() => IsBusy = true;

    /// <summary>It promised, and holds so much. Says whether that is more than it had.</summary>
    public bool Has(Offset end)
    {
        IsBusy = false;
        IsHeard = true;
        if (MaybeTruncated || end <= End)
        {
            return false;
        }

        _pause = Limits.SealRetryMin;
        End = end;
        return true;
    }

    /// <summary>It cannot vouch; <paramref name="doubtful"/> is what it holds all the same, if it has promised and its copy can be read.</summary>
    public void Lose(Offset? doubtful)
    {
        IsBusy = false;
        IsHeard = true;
        MaybeTruncated = true;
        End = null;
        Doubtful = doubtful;
    }

    /// <summary>Its doubtful copy was completed up to there. Says whether that is more than it had.</summary>
    public bool Completed(Offset end)
    {
        IsBusy = false;
        if (end <= Doubtful)
        {
            return false;
        }

        Doubtful = end;
        return true;
    }

    /// <summary>It did not answer, or not with what helps: after a pause, which doubles, it may be asked again.</summary>
    public void Rest(TimeSpan now, bool isHeard)
    {
        IsBusy = false;
        IsHeard |= isHeard;
        Avoid(now);
    }

    /// <summary>Leaves it alone for a pause, without touching what is on its way to it.</summary>
    public void Avoid(TimeSpan now)
    {
        RetryAt = now + _pause;
        _pause = _pause * 2 < Limits.SealRetryMax ? _pause * 2 : Limits.SealRetryMax;
    }
}
