using Walrus.Client;

namespace Walrus.EntityFrameworkCore;

/// <summary>Adds records to a context. <c>SaveChanges</c> stores them, and they are published if that transaction commits.</summary>
/// <remarks>Like its context, an outbox is not thread-safe.</remarks>
public interface IOutbox
{
    /// <summary>Serializes a record, and adds it to the context's changes. It gets a new <see cref="OutboxRecord.IdHeader"/>.</summary>
    /// <returns>The record's ID.</returns>
    /// <exception cref="ArgumentException">The topic's name is invalid, or the record is too large or is due too late.</exception>
    /// <exception cref="InvalidOperationException">The serializer is asynchronous. Use <c>AddAsync</c>.</exception>
    Guid Add<T>(string topic, ProducerRecord<T> record);

    /// <inheritdoc cref="Add{T}(string, ProducerRecord{T})"/>
    Guid Add<T>(string topic, string? key, T value) => Add(topic, new ProducerRecord<T>(key, value));

    /// <summary>Like <c>Add</c>, for an asynchronous serializer. Await it before you use the context again.</summary>
    Task<Guid> AddAsync<T>(string topic, ProducerRecord<T> record, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="AddAsync{T}(string, ProducerRecord{T}, CancellationToken)"/>
    Task<Guid> AddAsync<T>(string topic, string? key, T value, CancellationToken cancellationToken = default) =>
        AddAsync(topic, new ProducerRecord<T>(key, value), cancellationToken);
}
