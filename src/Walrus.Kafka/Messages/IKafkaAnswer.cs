namespace Walrus.Kafka;

/// <summary>A Kafka response that can encode itself in every supported version.</summary>
public interface IKafkaAnswer
{
    /// <summary>Encodes the response body, without the header.</summary>
    void Write(KafkaWriter to);
}
