namespace Walrus.Kafka;

/// <summary>Classifies error codes for request metrics.</summary>
public static class KafkaFailures
{
    /// <summary>False for success, and for the codes that are regular steps of joining a group.</summary>
    public static bool IsFailure(this KafkaError error) =>
        error is not (KafkaError.None or KafkaError.MemberIdRequired or KafkaError.RebalanceInProgress);
}
