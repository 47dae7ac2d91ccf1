using Walrus.Cluster;

namespace Walrus.Broker.Frontends.Http.Monitoring;

/// <summary>How far each consumer group was behind in the last hour, one point for each look. Pure; one caller at a time.</summary>
internal sealed class LagHistory
{
    private const long Nothing = -1;

    private readonly long[] _times = new long[Limits.LagPointsMax];
    private readonly Dictionary<GroupKey, Series> _lags = [];
    private readonly Dictionary<TopicId, Series> _sums = [];
    private long _count;

    /// <summary>Takes a sample down.</summary>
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

    /// <summary>The times of all points in milliseconds since 1970, the oldest first, at most about <paramref name="pointsMax"/>.</summary>
    public IReadOnlyList<long> Times(int pointsMax) => [.. Numbers(pointsMax).Select(number => _times[number % _times.Length])];

    /// <summary>A group's lag at these times; null where it was not known.</summary>
    public IReadOnlyList<long?> Of(GroupKey group, int pointsMax) =>
        [.. Numbers(pointsMax).Select(number => _lags.TryGetValue(group, out Series? series) && series.At(number) is var lag and not Nothing ? lag : (long?)null)];

    /// <summary>
    /// How long ago the topic had as many entries as the group has done with: about the time that it is behind. Zero without lag; null when that was before the
    /// first point.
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

    /// <summary>The numbers of the points that are there, thinned so that the newest is always among them.</summary>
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
            if (all.Count >= Limits.LagGroupsMax)
            {
                return;
            }

            all.Add(key, series = new Series());
        }

        series.Set(_count, value);
    }

    /// <summary>What was not there for an hour is forgotten.</summary>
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

    /// <summary>A ring of values by the number of their look.</summary>
    private sealed class Series
    {
        private readonly long[] _values = new long[Limits.LagPointsMax];
        private readonly long[] _numbers = new long[Limits.LagPointsMax];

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
