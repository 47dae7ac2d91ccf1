namespace Walrus;

/// <summary>The hash function that maps a record's key to a partition.</summary>
public enum Partitioner
{
    /// <summary>CRC-32C. The default of a Walrus cluster.</summary>
    Crc32C = 0,

    /// <summary>Murmur2, the default of Kafka's Java client.</summary>
    Murmur2 = 1,

    /// <summary>CRC-32, the default of librdkafka and Confluent.Kafka.</summary>
    Crc32 = 2,
}
