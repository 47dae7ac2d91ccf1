using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary><c>CREATE-QUEUE</c>: creates whatever a queue lacks of its topic, dead-letter topic, configs and offsets.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Group">The group.</param>
/// <param name="Partitions">The partition count, if the topic is new.</param>
internal sealed record CreateQueueRequest(string Topic, string Group, int Partitions = 1) : AdminRequest;

/// <summary><c>DESCRIBE-QUEUE</c>: returns a queue's open dead letters and the records that await a retry.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Group">The group.</param>
internal sealed record QueueStatusRequest(string Topic, string Group) : AdminRequest;

/// <summary>The response to DESCRIBE-QUEUE.</summary>
/// <param name="IsPaused">True if the group has <c>walrus.share.paused=true</c>.</param>
/// <param name="DeadLetters">Null if the group has no dead-letter topic.</param>
/// <param name="Retries">Up to 20 records, those that delay the most others first.</param>
public sealed record QueueStatusDocument(bool IsPaused, OpenLettersDocument? DeadLetters, IReadOnlyList<RetryingRecordDocument> Retries)
{
    /// <summary>Why the queue's dead letters cannot be written, or null. Its failed records stay unfinished meanwhile.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? DeadLetterProblem { get; init; }
}

/// <summary>A queue's dead letters that are neither retried nor discarded.</summary>
/// <param name="Topic">The dead-letter topic.</param>
/// <param name="Count">Their number.</param>
/// <param name="OldestTime">When the oldest was written, in Unix milliseconds. Null if there is none.</param>
/// <param name="IsComplete">False while the node is still counting, so that there may be more.</param>
/// <param name="IsKept">False if the dead-letter topic has a retention limit, which deletes open letters too.</param>
public sealed record OpenLettersDocument(string Topic, long Count, long? OldestTime, bool IsComplete, bool IsKept);

/// <summary>A record that has failed and awaits its next attempt.</summary>
/// <param name="Partition">The partition number.</param>
/// <param name="Offset">The record's offset.</param>
/// <param name="DeliveryCount">Its failed attempts.</param>
/// <param name="NextAttemptTime">When its backoff ends, in Unix milliseconds. Null if it only waits for a consumer.</param>
/// <param name="Waiting">The records of its key that wait for it.</param>
public sealed record RetryingRecordDocument(int Partition, long Offset, int DeliveryCount, long? NextAttemptTime, int Waiting)
{
    /// <summary>Why the last attempt failed. Null if the consumer has not reported that, or if the user may not read the topic.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LastError { get; init; }
}

/// <summary><c>UNBLOCK-RECORD</c>: ends the backoff of a failed record, or makes it a dead letter now.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Group">The group.</param>
/// <param name="Partition">The partition number.</param>
/// <param name="Offset">The record's offset.</param>
/// <param name="DeadLetter">True to make it a dead letter. That also works while a consumer holds the record.</param>
internal sealed record UnblockRecordRequest(string Topic, string Group, int Partition, long Offset, bool DeadLetter = false) : AdminRequest;
