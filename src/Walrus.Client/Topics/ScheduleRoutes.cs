using System.Collections.Concurrent;

namespace Walrus.Client;

/// <summary>Caches which schedule topic takes a topic's scheduled records.</summary>
internal sealed class ScheduleRoutes(WalrusClient client, TimeSpan maxAge)
{
    private readonly ConcurrentDictionary<TopicName, (TopicName Schedule, long FoundAt)> _routes = [];

    /// <summary>Whether records were routed to the topic. If it is deleted, a plain topic in its place would never deliver them.</summary>
    public bool IsSchedule(string topic) => _routes.Any(route => route.Value.Schedule.Value == topic);

    /// <summary>Returns the schedule topic of a topic.</summary>
    /// <exception cref="ScheduleNotFoundException">The topic has no schedule.</exception>
    public async ValueTask<TopicName> FindAsync(TopicName topic, CancellationToken cancellationToken)
    {
        bool isKnown = _routes.TryGetValue(topic, out (TopicName Schedule, long FoundAt) route);
        if (isKnown && client.Time.GetElapsedTime(route.FoundAt) < maxAge)
        {
            return route.Schedule;
        }

        try
        {
            route.Schedule = new(await client.FindScheduleAsync(topic.Value, cancellationToken).ConfigureAwait(false));
        }
        catch (WalrusException failure) when (isKnown && failure.IsTransient)
        {
            // The producer retries through the outage.
        }

        _routes[topic] = (route.Schedule, client.Time.GetTimestamp());
        return route.Schedule;
    }
}
