using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary><c>GROUP-CONFIGS</c>: returns a group's queue configs.</summary>
/// <param name="Group">The group's name.</param>
internal sealed record GroupConfigsRequest(string Group) : AdminRequest;

/// <summary><c>CONFIGURE-GROUP</c>: changes a group's queue configs, which apply in all topics.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Configs">The new values. Null or an empty text restores the default.</param>
internal sealed record ConfigureGroupRequest(string Group, IReadOnlyDictionary<string, string?> Configs) : AdminRequest;

/// <summary>The response to GROUP-CONFIGS and CONFIGURE-GROUP.</summary>
/// <param name="Configs">The configs that are set.</param>
internal sealed record GroupConfigsDocument(IReadOnlyDictionary<string, string> Configs);

/// <summary><c>RETRY-DEAD-LETTERS</c>: returns open dead letters to their queue, for a few seconds.</summary>
/// <param name="Topic">The topic that the records came from.</param>
/// <param name="Group">The group that failed to process them.</param>
/// <param name="Until">The value in the previous response, the ends of a list, or null.</param>
public sealed record RetryDeadLettersRequest(string Topic, string Group, IReadOnlyList<long>? Until = null) : AdminRequest
{
    /// <summary>Null selects all open letters.</summary>
    public DeadLetterFilter? Filter { get; init; }

    /// <summary>Replaces the record's value, up to 512 KiB. <see cref="Filter"/> must name one letter.</summary>
    public ReadOnlyMemory<byte>? Value { get; init; }

    /// <summary>The topic that has the letters. Null means the group's dead-letter topic.</summary>
    public string? From { get; init; }

    /// <summary>The most letters to retry, in the order of their partitions and offsets. Null means all.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Limit { get; init; }
}

/// <summary>The response to RETRY-DEAD-LETTERS.</summary>
/// <param name="Republished">The number of records that were appended to the topic.</param>
/// <param name="Missing">The number of letters without a copy whose record was not found. They stay open.</param>
/// <param name="Until">Null when finished. Otherwise the next request continues with this value.</param>
public sealed record DeadLetterRetryDocument(long Republished, long Missing, IReadOnlyList<long>? Until = null)
{
    /// <summary>A topic with further open letters, which a client before 0.4 has written. Pass it as <c>From</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? HostedTopic { get; init; }
}

/// <summary>A work queue in the response to DESCRIBE-GROUP.</summary>
/// <param name="InFlight">The number of records that consumers hold.</param>
/// <param name="Retrying">The number of records that await a redelivery.</param>
/// <param name="Archiving">The number of records whose dead letter is not stored yet.</param>
/// <param name="HasDeadLetterTopic">False if rejected and exhausted records are dropped.</param>
public sealed record QueueDocument(int InFlight, int Retrying, int Archiving, bool HasDeadLetterTopic)
{
    /// <summary>The attempts per record.</summary>
    public int? DeliveryLimit { get; init; }

    /// <summary>The delay after a record's first failed attempt.</summary>
    public int? BackoffMs { get; init; }

    /// <summary>True if each key has one record in flight.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool OrdersByKey { get; init; }

    /// <summary>The partitions in which records wait for their key. Null unless the queue orders by key.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<WaitingRecordsDocument>? Waiting { get; init; }

    /// <summary>The response to DESCRIBE-QUEUE. The broker omits it, and <c>walrus-cli</c> adds it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public QueueStatusDocument? Status { get; init; }
}
