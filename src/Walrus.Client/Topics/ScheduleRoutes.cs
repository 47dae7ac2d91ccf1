using System.Collections.Concurrent;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Caches which schedule topic takes a topic's scheduled records.</summary>
internal sealed class ScheduleRoutes(WalrusClient client, TimeSpan maxAge)
{
    private readonly ConcurrentDictionary<TopicName, Route> _routes = [];

    /// <summary>Whether records were routed to the topic. If it is deleted, a plain topic in its place would never deliver them.</summary>
    public bool IsSchedule(string topic) => _routes.Any(route => route.Value.Schedule.Value == topic);

    /// <summary>Returns the schedule topic. Checks the time, so that a call with too distant a record produces nothing.</summary>
    /// <exception cref="ScheduleNotFoundException">The topic has no schedule.</exception>
    public async ValueTask<TopicName> FindAsync(TopicName topic, DateTimeOffset deliverAt, CancellationToken cancellationToken)
    {
        TimeSpan delay = deliverAt - client.Time.GetUtcNow();
        Route? route = _routes.GetValueOrDefault(topic);
        if (route is null || client.Time.GetElapsedTime(route.FoundAt) >= maxAge || delay > route.MaxDelay)
        {
            _routes[topic] = route = await RefreshAsync(topic, route, cancellationToken).ConfigureAwait(false);
        }

        return delay <= route.MaxDelay ? route.Schedule : throw TooDistant(topic, route, nameof(deliverAt));
    }

    /// <summary>Throws if a record is due later than any schedule allows, or than the topic's own has just allowed.</summary>
    public void CheckWithoutBroker(TopicName topic, DateTimeOffset deliverAt)
    {
        TimeSpan delay = deliverAt - client.Time.GetUtcNow();
        if (delay.TotalMilliseconds > ScheduleNames.DurationMsMax)
        {
            throw new ArgumentOutOfRangeException(nameof(deliverAt), $"A record of {topic} can be due at most 366 days ahead.");
        }

        if (_routes.TryGetValue(topic, out Route? route) && client.Time.GetElapsedTime(route.FoundAt) < maxAge && delay > route.MaxDelay)
        {
            throw TooDistant(topic, route, nameof(deliverAt));
        }
    }

    private static ArgumentOutOfRangeException TooDistant(TopicName topic, Route route, string parameter) =>
        new(parameter, $"A record of {topic} can be due at most {route.MaxDelay} ahead. Raise maxDelay of CreateScheduleAsync.");

    private async Task<Route> RefreshAsync(TopicName topic, Route? known, CancellationToken cancellationToken)
    {
        try
        {
            string name = await client.FindScheduleAsync(topic.Value, cancellationToken).ConfigureAwait(false);
            return (await client.DescribeAsync(name, cancellationToken).ConfigureAwait(false)).Schedule is { } schedule
                ? new Route(new(name), TimeSpan.FromMilliseconds(schedule.DelayMaxMs), client.Time.GetTimestamp())
                : throw new ScheduleNotFoundException(topic.Value);
        }
        catch (WalrusException failure) when (known is not null && failure.IsTransient)
        {
            return known with { FoundAt = client.Time.GetTimestamp() }; // The producer retries through the outage.
        }
    }

    private sealed record Route(TopicName Schedule, TimeSpan MaxDelay, long FoundAt);
}
