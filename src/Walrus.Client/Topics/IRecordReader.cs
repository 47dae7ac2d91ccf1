namespace Walrus.Client;

/// <summary>Reads topics without a group. Reading changes nothing on the broker. Thread-safe.</summary>
public interface IRecordReader
{
    /// <summary>Reads the committed records of all partitions. Each partition is in order, but there is no order between them.</summary>
    /// <remarks>Skips the records that name another type.</remarks>
    /// <param name="topic">The topic.</param>
    /// <param name="options">The options. Null reads the records that the topic has when the enumeration begins.</param>
    /// <param name="cancellationToken">Ends the enumeration with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="RecordDeserializationException">A value is invalid. See <see cref="ReaderOptions.OnInvalidValue"/>.</exception>
    /// <exception cref="OffsetOutOfRangeException">The next record to read was deleted.</exception>
    /// <exception cref="WalrusException">A request failed.</exception>
    IAsyncEnumerable<TopicRecord<T>> ReadAsync<T>(
        string topic, ReaderOptions? options = null, CancellationToken cancellationToken = default);
}
