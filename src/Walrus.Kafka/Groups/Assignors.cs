namespace Walrus.Kafka.Groups;

/// <summary>
/// One member's input to an assignor. Members with equal subscriptions should share the <paramref name="Topics"/> instance.
/// </summary>
/// <param name="Topics">The subscribed topics.</param>
/// <param name="Current">The member's previous target assignment. No two members have the same partition.</param>
internal readonly record struct AssignorMember(IReadOnlyList<CatalogTopic> Topics, IEnumerable<PositionKey> Current);

/// <summary>
/// The server-side assignors of KIP-848. They return each member's partitions, and depend only on their input and its order.
/// </summary>
internal static class Assignors
{
    public const string Uniform = "uniform";
    public const string Range = "range";

    /// <summary>
    /// Gives each subscriber a contiguous range of each topic. Topics with the same partition count and subscribers are co-partitioned.
    /// </summary>
    public static List<PositionKey>[] AssignRanges(IReadOnlyList<AssignorMember> members)
    {
        List<PositionKey>[] result = [.. members.Select(static _ => new List<PositionKey>())];
        foreach (Pool pool in PoolsOf(members))
        {
            foreach (CatalogTopic topic in pool.Topics)
            {
                (int each, int extra) = Math.DivRem(topic.Partitions, pool.Subscribers.Length);
                for (int rank = 0, next = 0; next < topic.Partitions; rank++)
                {
                    for (int end = next + each + (rank < extra ? 1 : 0); next < end; next++)
                    {
                        result[pool.Subscribers[rank]].Add(new PositionKey(topic.Id, next));
                    }
                }
            }
        }

        return result;
    }

    /// <summary>
    /// Keeps each partition with its current member, and gives unassigned partitions to the subscriber with the fewest. Then moves a
    /// partition whenever its owner has at least two more partitions than another subscriber of its topic.
    /// </summary>
    public static List<PositionKey>[] AssignUniformly(IReadOnlyList<AssignorMember> members)
    {
        Dictionary<PositionKey, int> holders = members.Index()
            .SelectMany(static member => member.Item.Current, static (member, key) => (key, member.Index)).ToDictionary();
        int[] counts = new int[members.Count];
        Pool[] pools = [.. PoolsOf(members).OrderBy(static pool => pool.Subscribers.Length)];
        foreach (Pool pool in pools)
        {
            pool.Keep(holders, counts);
        }

        // The loop terminates, because every move between members lowers the sum of their squared partition counts.
        for (bool hasMoved = true; hasMoved;)
        {
            hasMoved = pools.Aggregate(false, (moved, pool) => pool.Balance(counts) || moved);
        }

        List<PositionKey>[] result = [.. members.Select(static _ => new List<PositionKey>())];
        foreach ((int member, Stack<PositionKey> keys) in pools.SelectMany(static pool => pool.Held))
        {
            result[member].AddRange(keys);
        }

        return result;
    }

    /// <summary>
    /// Groups the topics into pools by their set of subscribers. Usually all members subscribe alike, which gives one pool.
    /// </summary>
    private static IEnumerable<Pool> PoolsOf(IReadOnlyList<AssignorMember> members)
    {
        IGrouping<IReadOnlyList<CatalogTopic>,
        int>[] subscriptions = [.. Enumerable.Range(0, members.Count).GroupBy(index => members[index].Topics)];
        return subscriptions.Index()
            .SelectMany(static subscription => subscription.Item.Key, static (subscription, topic) => (Topic: topic, subscription.Index))
            .GroupBy(static pair => pair.Topic, static pair => pair.Index)
            .GroupBy(static topic => string.Join(',', topic), StringComparer.Ordinal)
            .Select(topics => new Pool(
                [.. topics.Select(static topic => topic.Key)], [.. topics.First().SelectMany(index => subscriptions[index]).Order()]));
    }

    /// <summary>Topics with the same subscribers, whose partitions are therefore interchangeable.</summary>
    private sealed class Pool(CatalogTopic[] topics, int[] subscribers)
    {
        private readonly Queue<PositionKey> _free = [];

        public CatalogTopic[] Topics => topics;

        public int[] Subscribers => subscribers;

        public Dictionary<int, Stack<PositionKey>> Held { get; } = [];

        public void Keep(Dictionary<PositionKey, int> holders, int[] counts)
        {
            foreach (PositionKey key in topics.SelectMany(
                static topic => Enumerable.Range(0, topic.Partitions), static (topic, number) => new PositionKey(topic.Id, number)))
            {
                if (holders.TryGetValue(key, out int holder) && Array.BinarySearch(subscribers, holder) >= 0)
                {
                    Give(holder, key);
                    counts[holder]++;
                }
                else
                {
                    _free.Enqueue(key);
                }
            }
        }

        /// <summary>
        /// Assigns the pool's unassigned partitions, and evens out the members' counts. Returns true if anything changed.
        /// </summary>
        public bool Balance(int[] counts)
        {
            SortedSet<(int Count, int Member)> all = [.. subscribers.Select(member => (counts[member], member))];
            SortedSet<(int Count, int Member)> donors = [.. all.Where(item => Held.GetValueOrDefault(item.Member)?.Count > 0)];
            bool hasMoved = false;
            for (; _free.Count > 0 || donors.Max.Count >= all.Min.Count + 2; hasMoved = true)
            {
                int receiver = all.Min.Member;
                if (!_free.TryDequeue(out PositionKey key))
                {
                    key = Held[donors.Max.Member].Pop();
                    Change(donors.Max.Member, -1);
                }

                Give(receiver, key);
                Change(receiver, 1);
            }

            return hasMoved;

            void Change(int member, int by)
            {
                _ = all.Remove((counts[member], member));
                _ = donors.Remove((counts[member], member));
                counts[member] += by;
                if (all.Add((counts[member], member)) && Held[member].Count > 0)
                {
                    _ = donors.Add((counts[member], member));
                }
            }
        }

        private void Give(int member, PositionKey key)
        {
            if (!Held.TryGetValue(member, out Stack<PositionKey>? keys))
            {
                Held[member] = keys = [];
            }

            keys.Push(key);
        }
    }
}
