using Confluent.Kafka;
using Walrus.Durable.Forwarding;

namespace Walrus.Durable.Kafka;

/// <summary>Recognizes the errors that a batch's records or their total size cause.</summary>
internal static class KafkaRejections
{
    /// <summary>librdkafka's error for the valid records of a batch that has an invalid one. Confluent.Kafka has no name for it.</summary>
    private const ErrorCode InvalidDifferentRecord = (ErrorCode)(-138);

    /// <summary>Describes the rejection of a request with <paramref name="count"/> entries. Null for any other failure.</summary>
    public static Rejection? Of(Exception? failure, int count) => (failure as KafkaException)?.Error switch
    {
        { Code: ErrorCode.MsgSizeTooLarge or ErrorCode.RecordListTooLarge } error => new Rejection(count, error.Reason, IsTooLarge: true),
        { Code: ErrorCode.InvalidRecord or ErrorCode.InvalidTimestamp or InvalidDifferentRecord } error =>
            new Rejection(count, error.Reason, IsTooLarge: false),
        _ => null,
    };

    /// <summary>Whether librdkafka knows that no attempt stored the record.</summary>
    public static bool IsNotStored(Exception? failure) =>
        failure is ProduceException<byte[]?, byte[]?> { DeliveryResult.Status: PersistenceStatus.NotPersisted };
}
