using System.Globalization;
using Walrus.Protocol;

namespace Walrus.Client;

public sealed partial class WalrusClient
{
    /// <summary>
    /// Sets a topic up for scheduled delivery: creates a schedule topic with its partition count and replication factor. If that exists,
    /// applies <paramref name="delay"/> and <paramref name="maxDelay"/> to it. An empty <c>TOPIC.later</c>, as a Kafka producer creates
    /// it automatically, becomes the schedule topic.
    /// </summary>
    /// <param name="topic">The existing topic that gets the records when they are due.</param>
    /// <param name="scheduleTopic">The default is <c>TOPIC.later</c>, where producers of <paramref name="topic"/> look for it.</param>
    /// <param name="delay">How long after its arrival a record without a delivery time is due. The default is 0.</param>
    /// <param name="maxDelay">How far ahead a record may be due, up to a year. The default is 7 days.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="WalrusException">The request failed, or another kind of topic has the schedule topic's name.</exception>
    public async Task CreateScheduleAsync(
        string topic,
        string? scheduleTopic = null,
        TimeSpan? delay = null,
        TimeSpan? maxDelay = null,
        CancellationToken cancellationToken = default)
    {
        DescriptionDocument target = await DescribeAsync(topic, cancellationToken).ConfigureAwait(false);
        scheduleTopic ??= ScheduleNames.TopicFor(topic);
        if (scheduleTopic == topic)
        {
            throw new ServerErrorException($"invalid settings: {topic} cannot be its own schedule topic: choose another name");
        }

        SettingsPatch delays = delay is { } fixedDelay ? new SettingsPatch().WithConfig(ScheduleNames.Delay, Text(fixedDelay)) : new();
        delays = maxDelay is { } max ? delays.WithConfig(ScheduleNames.DelayMax, Text(max)) : delays;

        // A retried record often keeps its first timestamp, which must not shorten its delay.
        SettingsPatch all = delays.WithConfig(ScheduleNames.Target, topic).WithConfig("message.timestamp.type", "LogAppendTime");
        all = target.OwnSettings.ReplicationFactor is { } factor ? all with { ReplicationFactor = new(factor) } : all;
        try
        {
            await CreateTopicAsync(scheduleTopic, target.Partitions.Count, all, cancellationToken).ConfigureAwait(false);
        }
        catch (ServerErrorException exists) when (exists.Code == ServerErrorCode.TopicAlreadyExists)
        {
            DescriptionDocument existing = await DescribeAsync(scheduleTopic, cancellationToken).ConfigureAwait(false);
            if (existing.Schedule?.Target != topic)
            {
                await ConvertToScheduleAsync(existing, target, all, exists, cancellationToken).ConfigureAwait(false);
            }
            else if (delays.Configs is not null)
            {
                await ConfigureAsync(scheduleTopic, delays, cancellationToken).ConfigureAwait(false);
            }
        }

        static string Text(TimeSpan duration) => ((long)Math.Ceiling(duration.TotalMilliseconds)).ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>
    /// Returns the topic that takes the scheduled records of <paramref name="topic"/>: that topic itself, or its default schedule topic.
    /// Any other topic would deliver them at once.
    /// </summary>
    /// <exception cref="ScheduleNotFoundException">There is none.</exception>
    internal async Task<string> FindScheduleAsync(string topic, CancellationToken cancellationToken)
    {
        string byDefault = ScheduleNames.TopicFor(topic);
        WalrusException? denial = null;
        return await TargetOfAsync(topic).ConfigureAwait(false) is not null ? topic
            : TopicName.TryParse(byDefault, out _) && await TargetOfAsync(byDefault).ConfigureAwait(false) == topic ? byDefault
            : throw denial ?? new ScheduleNotFoundException(topic);

        async Task<string?> TargetOfAsync(string name)
        {
            try
            {
                return (await StateAsync(name, cancellationToken).ConfigureAwait(false)).ScheduleTarget;
            }
            catch (ServerErrorException denied) when (denied.Code == ServerErrorCode.AccessDenied)
            {
                denial = denied; // A grant on the schedule topic is enough.
                return null;
            }
            catch (UnknownTopicException) when (name == byDefault)
            {
                return null;
            }
        }
    }

    /// <summary>A deletion would not help, because a running producer creates the topic again.</summary>
    private async Task ConvertToScheduleAsync(
        DescriptionDocument existing, DescriptionDocument target, SettingsPatch settings, Exception exists, CancellationToken token)
    {
        string problem = $"{exists.Message}, but it is not a schedule of {target.Name}";
        if (existing.Schedule is not null || existing.MirrorOf is not null || existing.Partitions.Count > target.Partitions.Count)
        {
            throw new ServerErrorException($"{problem}: choose another name, or delete it");
        }

        bool isEmpty = existing.Partitions.All(static partition => partition.End is { } end && end == (partition.Start ?? 0));
        if (!isEmpty || existing.Name != ScheduleNames.TopicFor(target.Name))
        {
            throw new ServerErrorException(
                $"{problem}: choose another name, or deliver all its records with "
                    + $"`walrus-cli topics configure {existing.Name} {ScheduleNames.Target}={target.Name} "
                    + "message.timestamp.type=LogAppendTime`");
        }

        if (existing.Partitions.Count < target.Partitions.Count)
        {
            await CreatePartitionsAsync(existing.Name, target.Partitions.Count, token).ConfigureAwait(false);
        }

        await ConfigureAsync(existing.Name, settings, token).ConfigureAwait(false);
    }
}
