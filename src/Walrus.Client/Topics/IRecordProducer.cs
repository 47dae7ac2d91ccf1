namespace Walrus.Client;

/// <summary>
/// Produces records. It batches them, retries across nodes without duplicates, and keeps the order of calls within a partition.
/// Thread-safe.
/// </summary>
/// <remarks>A fake needs to implement only the method that takes one <see cref="ProducerRecord{T}"/>.</remarks>
public interface IRecordProducer
{
    /// <summary>Produces a record, and completes when the broker has acknowledged it.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="record">The record. Its memory can be reused as soon as this method returns.</param>
    /// <param name="cancellationToken">Stops the wait. The record may still be stored.</param>
    /// <exception cref="ArgumentException">The topic's name is invalid, or the record is too large.</exception>
    /// <exception cref="WalrusException">The record was not stored, or the outcome is unknown.</exception>
    Task<RecordPosition> ProduceAsync<T>(string topic, ProducerRecord<T> record, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ProduceAsync{T}(string, ProducerRecord{T}, CancellationToken)"/>
    /// <param name="topic">The topic.</param>
    /// <param name="key">The key, or null. Records with equal keys go to the same partition.</param>
    /// <param name="value">The value. Null produces a tombstone.</param>
    /// <param name="cancellationToken">Stops the wait. The record may still be stored.</param>
    Task<RecordPosition> ProduceAsync<T>(string topic, string? key, T value, CancellationToken cancellationToken = default) =>
        ProduceAsync(topic, new ProducerRecord<T>(key, value), cancellationToken);

    /// <summary>Produces records in order, and returns their positions in that order. A batch is not atomic.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="records">The records. Each record's memory can be reused as soon as the next record is enumerated.</param>
    /// <param name="cancellationToken">Stops the wait. Records may still be stored.</param>
    /// <exception cref="ArgumentException">The topic's name is invalid, or a record is too large.</exception>
    /// <exception cref="WalrusException">At least one record failed. Others may be stored.</exception>
    async Task<IReadOnlyList<RecordPosition>> ProduceBatchAsync<T>(
        string topic, IEnumerable<ProducerRecord<T>> records, CancellationToken cancellationToken = default) =>
        await Task.WhenAll(records.Select(record => ProduceAsync(topic, record, cancellationToken))).ConfigureAwait(false);
}
