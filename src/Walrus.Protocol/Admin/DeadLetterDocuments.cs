using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>Where a dead letter is stored in its dead-letter topic.</summary>
/// <param name="Partition">The partition number.</param>
/// <param name="Offset">The letter's offset.</param>
public readonly record struct DeadLetterId(int Partition, long Offset);

/// <summary>Selects open dead letters. A letter must match every property that is set.</summary>
public sealed record DeadLetterFilter
{
    /// <summary>Up to 1,000 letters.</summary>
    public IReadOnlyList<DeadLetterId>? Letters { get; init; }

    /// <summary>A text that the reason or its <see cref="DeadLetterReason.Pattern"/> contains, in any letter case.</summary>
    public string? Reason { get; init; }

    /// <summary>One <see cref="DeadLetterReason.Pattern"/>.</summary>
    public string? Pattern { get; init; }

    /// <summary>The record's key, as text.</summary>
    public string? Key { get; init; }

    /// <summary>Headers that the record has, with their values as text.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>The Unix time in milliseconds from which the letter was written.</summary>
    public long? FromTime { get; init; }

    /// <summary>The Unix time in milliseconds before which the letter was written.</summary>
    public long? ToTime { get; init; }
}

/// <summary><c>LIST-DEAD-LETTERS</c>: counts and lists a queue's open dead letters, for a few seconds.</summary>
/// <param name="Topic">The topic that the records came from.</param>
/// <param name="Group">The group that failed to process them.</param>
/// <param name="Filter">Null selects all.</param>
/// <param name="Limit">The most letters to list, from 0 to 1,000. All are counted.</param>
/// <param name="Until">The value in the previous response, or null in the first request.</param>
public sealed record ListDeadLettersRequest(
    string Topic, string Group, DeadLetterFilter? Filter = null, int Limit = 100, IReadOnlyList<long>? Until = null) : AdminRequest
{
    /// <inheritdoc cref="RetryDeadLettersRequest.From"/>
    public string? From { get; init; }
}

/// <summary>The response to LIST-DEAD-LETTERS.</summary>
/// <param name="Topic">The dead-letter topic.</param>
/// <param name="Total">The number of matching letters.</param>
/// <param name="Reasons">Those letters by reason, the most frequent first.</param>
/// <param name="Letters">The first of them, by partition and offset.</param>
/// <param name="Ends">Pass these offsets as <c>Until</c> of a retry or a discard, so that it affects no newer letter.</param>
/// <param name="Until">Null when finished. Otherwise the counts are partial, and the next request continues.</param>
public sealed record DeadLetterListDocument(
    string Topic,
    long Total,
    IReadOnlyList<DeadLetterReason> Reasons,
    IReadOnlyList<DeadLetterDocument> Letters,
    IReadOnlyList<long> Ends,
    IReadOnlyList<long>? Until = null);

/// <summary>The dead letters whose reasons differ only in their numbers and IDs.</summary>
/// <param name="Pattern">The reason, with <c>#</c> for each number and ID. Null for the letters beyond 200 patterns.</param>
/// <param name="Count">The number of letters.</param>
/// <param name="FirstTime">When the oldest was written, in Unix milliseconds.</param>
/// <param name="LastTime">When the newest was written.</param>
public sealed record DeadLetterReason(string? Pattern, long Count, long FirstTime, long LastTime);

/// <summary>An open dead letter.</summary>
/// <param name="Id">Its place in the dead-letter topic.</param>
/// <param name="Time">When it was written, in Unix milliseconds.</param>
/// <param name="Reason">The last error, or the reason of the reject.</param>
/// <param name="DeliveryCount">The attempts that its record had.</param>
/// <param name="SourcePartition">The record's partition.</param>
/// <param name="SourceOffset">The record's offset, or null if the letter does not give it.</param>
public sealed record DeadLetterDocument(
    DeadLetterId Id, long Time, string Reason, int DeliveryCount, int SourcePartition, long? SourceOffset)
{
    /// <summary>False if the letter only refers to its record, and has no key or value.</summary>
    public bool HasCopy { get; init; }

    /// <summary>The key's first 256 bytes, or null.</summary>
    public ReadOnlyMemory<byte>? Key { get; init; }

    /// <summary>The value's first 256 bytes, or up to 512 KiB if the filter names one letter. Null for a tombstone.</summary>
    public ReadOnlyMemory<byte>? Value { get; init; }

    /// <summary>The size of the whole value.</summary>
    public int ValueBytes { get; init; }

    /// <summary>The type of the handler's exception, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ErrorType { get; init; }

    /// <summary>The top of that exception's stack trace. Null unless the filter names one letter.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? StackTrace { get; init; }
}

/// <summary><c>DISCARD-DEAD-LETTERS</c>: closes open dead letters without a retry, for a few seconds.</summary>
/// <param name="Topic">The topic that the records came from.</param>
/// <param name="Group">The group that failed to process them.</param>
/// <param name="Filter">An empty filter selects all.</param>
/// <param name="Until">The value in the previous response, the ends of a list, or null.</param>
public sealed record DiscardDeadLettersRequest(string Topic, string Group, DeadLetterFilter Filter, IReadOnlyList<long>? Until = null)
    : AdminRequest;

/// <summary>The response to DISCARD-DEAD-LETTERS.</summary>
/// <param name="Discarded">The number of letters that were closed.</param>
/// <param name="Until">Null when finished. Otherwise the next request continues with this value.</param>
internal sealed record DeadLetterDiscardDocument(long Discarded, IReadOnlyList<long>? Until = null);
