using Confluent.Kafka;

namespace Walrus.Durable.Kafka;

/// <summary>Opens producers that outlive their Kafka brokers.</summary>
public static class DurableKafka
{
    /// <summary>As <see cref="DurableProducer.OpenAsync(DurableProducerOptions, CancellationToken)"/>, to any Kafka.</summary>
    /// <param name="options">Where the log is.</param>
    /// <param name="kafka">
    /// The brokers, and how to log in to them. The producer is idempotent whatever this says. To find what has arrived it reads the topics that it writes to.
    /// </param>
    /// <param name="cancellationToken">Gives up opening the log.</param>
    /// <exception cref="Storage.StorageException">The folder cannot be used: another producer has it, or the disk is full or damaged.</exception>
    public static Task<DurableProducer> OpenAsync(DurableProducerOptions options, ClientConfig kafka, CancellationToken cancellationToken = default) =>
        OpenAsync(options, kafka, KafkaPatience.Default, cancellationToken);

    internal static Task<DurableProducer> OpenAsync(DurableProducerOptions options, ClientConfig kafka, KafkaPatience timeouts, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(kafka);
        return DurableProducer.OpenAsync(options, log => new KafkaTarget(kafka, log, timeouts, options.Time), cancellationToken);
    }
}
