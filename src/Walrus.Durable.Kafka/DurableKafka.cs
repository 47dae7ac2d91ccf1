using Confluent.Kafka;

namespace Walrus.Durable.Kafka;

/// <summary>Opens a <see cref="DurableProducer"/> that forwards to Kafka.</summary>
public static class DurableKafka
{
    /// <summary>Opens the local log and starts forwarding it to a Kafka cluster.</summary>
    /// <param name="options">The local log's options.</param>
    /// <param name="kafka">
    /// The Kafka client settings: brokers and credentials. Idempotence is always enabled. The producer also reads its target topics, to
    /// find entries that were already delivered. Keys are hashed with Murmur2, unless a <see cref="ProducerConfig.Partitioner"/> is set.
    /// </param>
    /// <param name="cancellationToken">Cancels opening the log.</param>
    /// <exception cref="ArgumentException">The partitioner is neither Murmur2 nor CRC-32.</exception>
    /// <exception cref="Storage.StorageException">
    /// The folder cannot be used: another producer has locked it, or the disk is full or corrupt.
    /// </exception>
    public static Task<DurableProducer> OpenAsync(
        DurableProducerOptions options, ClientConfig kafka, CancellationToken cancellationToken = default) =>
        OpenAsync(options, kafka, KafkaTimeouts.Default, cancellationToken);

    internal static Task<DurableProducer> OpenAsync(
        DurableProducerOptions options, ClientConfig kafka, KafkaTimeouts timeouts, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(kafka);
        Partitioner partitioner = kafka.Get("partitioner") switch
        {
            null or "murmur2" or "murmur2_random" => Partitioner.Murmur2,
            "consistent" or "consistent_random" => Partitioner.Crc32,
            var other => throw new ArgumentException(
                $"The durable producer does not support the partitioner {other}. Use murmur2_random or consistent_random.", nameof(kafka)),
        };
        return DurableProducer.OpenAsync(
            options, log => new KafkaTarget(kafka, log, timeouts, options.Time) { Partitioner = partitioner }, cancellationToken);
    }
}
