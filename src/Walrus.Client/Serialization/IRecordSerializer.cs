namespace Walrus.Client;

/// <summary>Converts record values of one type to and from bytes. It must be thread-safe, and is not called for tombstones.</summary>
/// <typeparam name="T">The value's type.</typeparam>
public interface IRecordSerializer<T>
{
    /// <summary>Returns the bytes to store. The serializer must not reuse their memory.</summary>
    ValueTask<ReadOnlyMemory<byte>> SerializeAsync(T value, RecordContext context, CancellationToken cancellationToken);

    /// <summary>Returns the value of stored bytes.</summary>
    /// <remarks>
    /// An exception marks the value as invalid, and a queue sends it to the dead letters at once. The exceptions are
    /// <see cref="HttpRequestException"/>, <see cref="TimeoutException"/> and <see cref="OperationCanceledException"/>: they indicate an
    /// unavailable service, such as a schema registry, so a queue retries the record.
    /// </remarks>
    ValueTask<T> DeserializeAsync(ReadOnlyMemory<byte> data, RecordContext context, CancellationToken cancellationToken);
}
