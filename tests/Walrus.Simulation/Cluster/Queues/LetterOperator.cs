using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>Retries and discards some open dead letters, and checks docs/internals/decisions/0069-open-dead-letters.md.</summary>
internal sealed class LetterOperator(ClusterWorld world, TopicName topic)
{
    public const string ClosedStaysClosed = nameof(ClosedStaysClosed);
    public const string RetriedOrDiscarded = nameof(RetriedOrDiscarded);
    public const string RetriedOnce = nameof(RetriedOnce);
    public const string OthersSeeNoRetry = nameof(OthersSeeNoRetry);

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(20);
    private static readonly string Group = QueueConsumer.Group.Value;

    private readonly HashSet<DeadLetterId> _confirmed = [];
    private readonly HashSet<DeadLetterId> _mayBeDiscarded = [];
    private readonly HashSet<DeadLetterId> _mayBeRetried = [];

    /// <summary>Lists the open letters, and closes a few of them.</summary>
    public async Task RepairSomeAsync()
    {
        if (await ListAsync() is not { } open)
        {
            return;
        }

        DeadLetterId[] chosen = [.. open.Where(_ => world.Loop.Random.Chance(300)).Take(3)];
        if (chosen is [])
        {
            return;
        }

        DeadLetterFilter filter = new() { Letters = chosen };
        bool isConfirmed;
        if (world.Loop.Random.Chance(500))
        {
            _mayBeDiscarded.UnionWith(chosen);
            isConfirmed = await AskAsync(node => node.Kafka.Queues.Letters.DiscardAsync(topic, new(topic.Value, Group, filter), Allow))
                is { Until: null };
        }
        else
        {
            // Two operators ask at once, usually through different nodes.
            _mayBeRetried.UnionWith(chosen);
            RetryDeadLettersRequest request = new(topic.Value, Group) { Filter = filter };
            DeadLetterRetryDocument?[] results = await Task.WhenAll(
                Enumerable.Range(0, 2).Select(_ => AskAsync(node => node.Kafka.Queues.Letters.RetryAsync(topic, request, Allow))));
            long counted = results.Sum(static result => result?.Republished ?? 0);
            QueueOracle.Demand(counted <= chosen.Length, RetriedOnce, $"{chosen.Length} letters were counted {counted} times.");
            isConfirmed = Array.Exists(results, static result => result is { Until: null, Missing: 0 });
        }

        world.Trace?.Note("operator", $"closing {string.Join(' ', chosen)}: {isConfirmed}");
        _confirmed.UnionWith(isConfirmed ? chosen : []);
    }

    public void CheckSeenByOthers(IEnumerable<Entry> records) =>
        QueueOracle.Demand(records.All(static record => record.Headers is []), OthersSeeNoRetry, $"A reader of {topic} gets a retry.");

    /// <summary>Checks that each letter that is no longer open was discarded or republished. Returns false if that is unknown.</summary>
    /// <param name="letters">The values of the queue's letters, read before this call.</param>
    /// <param name="log">The topic's records.</param>
    public async Task<bool> TryCheckAsync(Dictionary<DeadLetterId, byte> letters, Func<Task<IEnumerable<Entry>?>> log)
    {
        if (await ListAsync() is not { } open || await log() is not { } records)
        {
            return false;
        }

        ILookup<byte, Entry> byValue = records.ToLookup(static record => record.Value.Span[0]);
        foreach (var retried in letters.Keys.Except(open).Except(_mayBeDiscarded).GroupBy(id => letters[id]))
        {
            // One of the records is the original.
            QueueOracle.Demand(
                byValue[retried.Key].Count() > retried.Count(),
                RetriedOrDiscarded,
                $"The letters {string.Join(' ', retried)} are closed, but the topic has only {byValue[retried.Key].Count()} such records.");
        }

        foreach (IGrouping<byte, Entry> job in byValue)
        {
            int copies = job.Count(static record => record.Headers is not []);
            int retries = _mayBeRetried.Count(id => letters.TryGetValue(id, out byte value) && value == job.Key);
            QueueOracle.Demand(copies <= retries, RetriedOnce, $"Job {job.Key} has {copies} copies after {retries} retries.");
        }

        return true;
    }

    private static BrokerError? Allow(TopicName letters) => null;

    /// <summary>Returns null unless one response lists all open letters.</summary>
    private async Task<DeadLetterId[]?> ListAsync()
    {
        ListDeadLettersRequest request = new(topic.Value, Group, Limit: 1_000);
        if (await AskAsync(node => node.Kafka.Queues.Letters.ListAsync(topic, request, Allow)) is not { Until: null } list)
        {
            return null;
        }

        DeadLetterId[] open = [.. list.Letters.Select(static letter => letter.Id)];
        QueueOracle.Demand(
            !_confirmed.Overlaps(open), ClosedStaysClosed, $"The closed letters {string.Join(' ', _confirmed.Intersect(open))} are open.");
        return open;
    }

    private async Task<T?> AskAsync<T>(Func<SimNode, ValueTask<Result<T>>> call)
        where T : class
    {
        Result<T>? result = world.Any() is { HasEntered: true } node ? await node.AskAsync(call, world.Clock, RequestTimeout) : null;
        return result is { Error: null } done ? done.Value : null;
    }
}
