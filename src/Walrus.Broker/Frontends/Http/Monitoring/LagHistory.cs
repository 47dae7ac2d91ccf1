using Walrus.Cluster;

namespace Walrus.Broker.Frontends.Http.Monitoring;

/// <summary>The lag of each consumer group during the last hour. Not thread-safe.</summary>
internal sealed class LagHistory
{
    /// <summary>Number of lag samples retained (one hour).</summary>
    public const int PointsMax = 360;

    /// <summary>Maximum groups with a lag history, at 6 KiB each.</summary>
    private const int GroupsMax = 1_000;

    /// <summary>Consumer lag sampling interval while no console page is open.</summary>
    public static readonly TimeSpan LagInterval = TimeSpan.FromSeconds(10);

    private const long Nothing = -1;

    private readonly long[] _times = new long[PointsMax];
    private readonly Dictionary<GroupKey, Series> _lags = [];
    private readonly Dictionary<TopicId, Series> _sums = [];
    private long _count;

    public void Add(ClusterSample sample)
    {
        _times[_count % _times.Length] = sample.At.ToUnixTimeMilliseconds();
        foreach (GroupSample group in sample.Groups)
        {
            Note(_lags, group.Key, group.Lag);
            Note(_sums, group.Key.Topic, sample.SumOf(group.Key.Topic));
        }

        _count++;
        Tidy(_lags);
        Tidy(_sums);
    }

    /// <summary>Returns about <paramref name="pointsMax"/> sample times in Unix milliseconds, oldest first.</summary>
    public IReadOnlyList<long> Times(int pointsMax) => [.. Numbers(pointsMax).Select(number => _times[number % _times.Length])];

    /// <summary>Returns a group's lag at each of <see cref="Times"/>, with null for gaps.</summary>
    public IReadOnlyList<long?> Of(GroupKey group, int pointsMax) =>
        [
            .. Numbers(pointsMax).Select(number =>
                _lags.TryGetValue(group, out Series? series) && series.At(number) is var lag and not Nothing ? lag : (long?)null),
        ];

    /// <summary>
    /// Estimates a group's lag as a duration: the time since the topic's end offsets were where the group is now. Returns null if that was
    /// before the oldest sample.
    /// </summary>
    public TimeSpan? BehindOf(GroupSample group, ClusterSample now)
    {
        if (group.Lag == 0)
        {
            return TimeSpan.Zero;
        }

        long done = now.SumOf(group.Key.Topic) - group.Lag;
        if (!_sums.TryGetValue(group.Key.Topic, out Series? sums))
        {
            return null;
        }

        for (long number = _count - 1; number >= Math.Max(0, _count - _times.Length); number--)
        {
            if (sums.At(number) is var sum and not Nothing && sum <= done)
            {
                return now.At - DateTimeOffset.FromUnixTimeMilliseconds(_times[number % _times.Length]);
            }
        }

        return null;
    }

    /// <summary>Whether the group has still not consumed what its topic had <paramref name="age"/> ago.</summary>
    public bool IsBehindBy(GroupSample group, ClusterSample now, TimeSpan age) =>
        _count - 1 - (long)(age / LagInterval) is >= 0 and var number
        && group.Lag > 0 && _sums.GetValueOrDefault(group.Key.Topic)?.At(number) > now.SumOf(group.Key.Topic) - group.Lag;

    /// <summary>Returns evenly spaced sample indexes, so that a chart gets fewer points. The newest sample is always included.</summary>
    private IEnumerable<long> Numbers(int pointsMax)
    {
        long first = Math.Max(0, _count - _times.Length);
        long step = Math.Max(1, (_count - first + pointsMax - 1) / Math.Max(1, pointsMax));
        for (long number = first + ((_count - 1 - first) % step); number < _count; number += step)
        {
            yield return number;
        }
    }

    private void Note<TKey>(Dictionary<TKey, Series> all, TKey key, long value)
        where TKey : notnull
    {
        if (!all.TryGetValue(key, out Series? series))
        {
            if (all.Count >= GroupsMax)
            {
                return;
            }

            all.Add(key, series = new Series());
        }

        series.Set(_count, value);
    }

    /// <summary>Removes series that have had no sample for an hour.</summary>
    private void Tidy<TKey>(Dictionary<TKey, Series> all)
        where TKey : notnull
    {
        foreach ((TKey key, Series series) in all)
        {
            if (series.Newest < _count - _times.Length)
            {
                all.Remove(key);
            }
        }
    }

    /// <summary>A ring buffer of values, indexed by sample number.</summary>
    private sealed class Series
    {
        private readonly long[] _values = new long[PointsMax];
        private readonly long[] _numbers = new long[PointsMax];

        public Series() => Array.Fill(_numbers, Nothing);

        public long Newest { get; private set; }

        public void Set(long number, long value)
        {
            _values[number % _values.Length] = value;
            _numbers[number % _values.Length] = number;
            Newest = number;
        }

        public long At(long number) => _numbers[number % _values.Length] == number ? _values[number % _values.Length] : Nothing;
    }
}
