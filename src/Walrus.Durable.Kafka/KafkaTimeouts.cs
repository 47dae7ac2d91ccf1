namespace Walrus.Durable.Kafka;

/// <summary>The timeouts on which the Kafka forwarder relies to prevent duplicates.</summary>
/// <param name="LateMax">
/// How long after a producer is closed a broker may still execute one of its requests. The next producer waits this long before it scans
/// the partition.
/// </param>
/// <param name="SilenceMax">How long librdkafka may retry a batch. Must be shorter than the broker's producer id expiration.</param>
internal readonly record struct KafkaTimeouts(TimeSpan LateMax, TimeSpan SilenceMax)
{
    /// <summary>
    /// The default timeouts, chosen to stay below the producer ID expiration: one day in Kafka, and <see cref="ProducerLimits.IdleMin"/> in
    /// Walrus.
    /// </summary>
    public static KafkaTimeouts Default => new(TimeSpan.FromMinutes(1), ProducerLimits.IdleMin / 3);
}
