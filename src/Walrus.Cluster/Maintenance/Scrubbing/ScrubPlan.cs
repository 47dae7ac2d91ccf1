using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Schedules scrub rounds, which verify the checksums of all local replicas and start <paramref name="every"/> apart. Each round
/// begins at a random replica, so that a frequently restarted node still covers all of them.
/// </summary>
internal sealed class ScrubPlan(TimeSpan every)
{
    private SegmentId[] _round = [];
    private int _first;
    private int _taken;
    private TimeSpan? _began;

    /// <summary>Returns the time until the next round, or zero if a round is due or running.</summary>
    public TimeSpan Wait(TimeSpan now) =>
        _taken < _round.Length || _began is not { } began || now - began >= every ? TimeSpan.Zero : began + every - now;

    /// <summary>True if the current round has no replicas left.</summary>
    public bool IsRoundOver => _taken >= _round.Length;

    /// <summary>Starts a round. <paramref name="chance"/>, a random number from 0 to below 1, selects the first replica.</summary>
    public void Begin(IEnumerable<SegmentId> copies, double chance, TimeSpan now)
    {
        _round =
        [
            .. copies.OrderBy(copy => copy.Partition.Topic.Value)
            .ThenBy(copy => copy.Partition.Number.Value)
            .ThenBy(copy => copy.Number.Value),
        ];
        _first = (int)(_round.Length * chance);
        _taken = 0;
        _began = now;
    }

    /// <summary>Returns the round's next replica, or null.</summary>
    public SegmentId? Next() => IsRoundOver ? null : _round[(_first + _taken++) % _round.Length];
}
