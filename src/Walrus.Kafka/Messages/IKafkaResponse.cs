namespace Walrus.Kafka;

/// <summary>A Kafka response that can encode itself in every supported version.</summary>
public interface IKafkaResponse
{
    /// <summary>Encodes the response body, without the header.</summary>
    void Write(KafkaWriter to);
}
