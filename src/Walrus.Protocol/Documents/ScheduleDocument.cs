namespace Walrus.Protocol;

/// <summary>The state of a schedule topic.</summary>
/// <param name="Target">The topic that due records are appended to.</param>
/// <param name="Pending">The number of committed records that are not delivered yet.</param>
/// <param name="NextDue">The earliest due time of those records in Unix milliseconds, or null if there are none.</param>
/// <param name="OverdueMs">How long that record has been due, or how long a partition has been unreadable. Otherwise 0.</param>
/// <param name="IsComplete">False if some records are not counted, so that the figures are lower bounds.</param>
/// <param name="Problem">Why records are not delivered or not counted, or null.</param>
internal sealed record ScheduleDocument(string Target, long Pending, long? NextDue, long OverdueMs, bool IsComplete, string? Problem)
{
    /// <summary>How far ahead a record may be due.</summary>
    public long DelayMaxMs { get; init; }
}
