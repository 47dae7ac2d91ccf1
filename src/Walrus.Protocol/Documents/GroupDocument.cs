using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>The response to GROUPS, which lists a topic's consumer groups.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Groups">Its groups' names, sorted (ordinal).</param>
internal sealed record GroupsDocument(string Topic, IReadOnlyList<string> Groups);

/// <summary>The response to GROUP, which reports a consumer group's offsets and lag.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Group">The group.</param>
/// <param name="Partitions">The group's progress in each partition, in order.</param>
internal sealed record GroupDocument(string Topic, string Group, IReadOnlyList<GroupPartitionDocument> Partitions)
{
    /// <summary>The response to DESCRIBE-QUEUE. The broker omits it, and <c>walrus-cli</c> adds it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public QueueStatusDocument? Status { get; init; }
}

/// <summary>A group's progress in one partition.</summary>
/// <param name="Partition">The partition number.</param>
/// <param name="Position">All entries below this offset are consumed.</param>
/// <param name="End">The end offset visible to readers (exclusive).</param>
/// <param name="Lag">The number of unconsumed entries.</param>
/// <param name="InFlight">The number of delivered but unacknowledged entries.</param>
/// <param name="DoneAbove">The number of consumed entries above the position.</param>
internal sealed record GroupPartitionDocument(int Partition, long Position, long End, long Lag, int InFlight, long DoneAbove)
{
    /// <summary>The number of records that await a redelivery.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Retrying { get; init; }

    /// <summary>The number of records whose dead letter is not stored yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Archiving { get; init; }

    /// <summary>The records that wait for their key in an ordered queue, or null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WaitingRecordsDocument? Waiting { get; init; }
}
