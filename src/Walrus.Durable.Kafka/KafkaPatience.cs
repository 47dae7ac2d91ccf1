namespace Walrus.Durable.Kafka;

/// <summary>The times on which it rests that an entry arrives once.</summary>
/// <param name="LateMax">
/// How late a broker may still carry out a request of a producer that has ended. The next one waits so long before it looks for what has arrived.
/// </param>
/// <param name="SilenceMax">
/// How long librdkafka may repeat a batch. A broker that has forgotten the producer would store it again, so this is shorter than any broker remembers one.
/// </param>
internal readonly record struct KafkaPatience(TimeSpan LateMax, TimeSpan SilenceMax)
{
    /// <summary>Kafka remembers a producer for a day, Walrus for <see cref="Limits.ProducerIdleMin"/>.</summary>
    public static KafkaPatience Default => new(TimeSpan.FromMinutes(1), Limits.ProducerIdleMin / 3);
}
