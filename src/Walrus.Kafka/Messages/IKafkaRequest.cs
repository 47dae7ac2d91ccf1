namespace Walrus.Kafka;

/// <summary>A request that a node makes of another one, as a client would.</summary>
public interface IKafkaRequest
{
    /// <summary>Writes the fields in the writer's version.</summary>
    void Write(KafkaWriter to);
}
