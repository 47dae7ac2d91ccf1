namespace Walrus.Kafka;

/// <summary>The DescribeProducers request (API key 61).</summary>
public sealed record DescribeProducersRequest(IReadOnlyList<TopicItems<int>> Topics)
{
    /// <summary>Decodes the request body.</summary>
    public static DescribeProducersRequest Read(ref KafkaReader from)
    {
        DescribeProducersRequest request = new(from.Structs(static (ref KafkaReader at) =>
            new TopicItems<int>(at.Text(), at.Values(static (ref KafkaReader inner) => inner.Int32()))));
        from.EndStruct();
        return request;
    }

    /// <summary>Encodes the request body.</summary>
    public void Write(KafkaWriter to)
    {
        to.Structs(Topics, static (at, topic) =>
        {
            at.Text(topic.Topic);
            at.Values(topic.Partitions, static (inner, partition) => inner.Int32(partition));
        });
        to.EndStruct();
    }
}

/// <summary>A producer's state in a partition. The last sequence number and the open transaction's first offset are -1 if absent.</summary>
public readonly record struct DescribedProducer(ProducerIdentity Producer, int LastSequence, long LastTime, long TransactionStart);

/// <summary>The DescribeProducers result for one partition.</summary>
public sealed record PartitionProducers(int Partition, KafkaError Error, IReadOnlyList<DescribedProducer> Producers);

/// <summary>The DescribeProducers response.</summary>
public sealed record DescribeProducersResponse(IReadOnlyList<TopicItems<PartitionProducers>> Topics) : IKafkaResponse
{
    /// <summary>Decodes the response body.</summary>
    public static DescribeProducersResponse Read(ref KafkaReader from)
    {
        _ = from.Int32();
        DescribeProducersResponse response =
            new(from.Structs(static (ref KafkaReader at) => new TopicItems<PartitionProducers>(at.Text(), at.Structs(ReadPartition))));
        from.EndStruct();
        return response;
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Topics(Topics, static (at, partition) =>
        {
            at.Int32(partition.Partition);
            at.Error(partition.Error);
            at.Text(null);
            at.Structs(partition.Producers, static (inner, producer) =>
            {
                inner.Int64(producer.Producer.Id);
                inner.Int32(producer.Producer.Epoch);
                inner.Int32(producer.LastSequence);
                inner.Int64(producer.LastTime);
                inner.Int32(-1); // The coordinator epoch. Walrus has none: it numbers each producer's transactions instead.
                inner.Int64(producer.TransactionStart);
            });
        });
        to.EndStruct();
    }

    private static PartitionProducers ReadPartition(ref KafkaReader from)
    {
        (int partition, KafkaError error, _) = (from.Int32(), (KafkaError)from.Int16(), from.NullableText());
        return new(partition, error, from.Structs(static (ref KafkaReader at) =>
        {
            (long id, int epoch, int sequence, long time, _) = (at.Int64(), at.Int32(), at.Int32(), at.Int64(), at.Int32());
            return new DescribedProducer(new ProducerIdentity(id, (short)epoch), sequence, time, at.Int64());
        }));
    }
}
