namespace Walrus.Client;

/// <summary>A record's value is not valid for the requested type. The inner exception is the serializer's.</summary>
public sealed class RecordDeserializationException : WalrusException
{
    /// <summary>Creates the exception for the record at <paramref name="position"/>.</summary>
    public RecordDeserializationException(string topic, RecordPosition position, Type valueType, Exception innerException)
        : base(
            $"The value at partition {position.Partition}, offset {position.Offset} of topic {topic} cannot be deserialized as "
                + $"{valueType?.Name}: {innerException?.Message}",
            innerException) => (Topic, Position) = (topic, position);

    /// <summary>The record's topic.</summary>
    public string Topic { get; }

    /// <summary>The record's partition and offset.</summary>
    public RecordPosition Position { get; }

    /// <summary>Always false.</summary>
    public override bool IsTransient => false;
}
