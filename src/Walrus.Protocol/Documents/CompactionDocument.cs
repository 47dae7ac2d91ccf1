using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>A partition's log compaction progress.</summary>
/// <param name="CleanEnd">Each key occurs at most once below this offset.</param>
internal sealed record CompactionDocument(long CleanEnd)
{
    /// <summary>The node that is compacting the partition, or null if no pass is running.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? RunningOn { get; init; }

    /// <summary>The latest completed compaction pass, or null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CompactionPassDocument? LastPass { get; init; }
}

/// <summary>A completed compaction pass.</summary>
/// <param name="Segment">The segment that the pass wrote. It replaced all earlier segments.</param>
/// <param name="FinishedAt">The end of the pass, in milliseconds since 1970.</param>
/// <param name="DurationMs">The duration in milliseconds.</param>
/// <param name="Kept">The number of records that remained.</param>
/// <param name="Removed">The number of records that were removed.</param>
internal sealed record CompactionPassDocument(int Segment, long FinishedAt, long DurationMs, long Kept, long Removed);
