namespace Walrus.Kafka;

/// <summary>A Kafka request that a node can encode, to forward it to another node.</summary>
public interface IKafkaRequest
{
    /// <summary>Encodes the request body in the writer's version.</summary>
    void Write(KafkaWriter to);
}
