namespace Walrus.EntityFrameworkCore.Outbox;

/// <summary>The rows of one topic that have failed with one type of error, or that have not failed.</summary>
internal sealed record BacklogPart(string Topic, long Count, long OldestEnqueuedAt, string? ErrorType, string? Error);

/// <summary>What the outbox table holds, with the oldest part first.</summary>
internal sealed record Backlog(IReadOnlyList<BacklogPart> Parts)
{
    public long Pending => Parts.Sum(static part => part.Count);

    public IEnumerable<BacklogPart> Failed => Parts.Where(static part => part.ErrorType is not null);

    public TimeSpan AgeAt(long now) => TimeSpan.FromMilliseconds(Parts.Count == 0 ? 0 : Math.Max(0, now - Parts[0].OldestEnqueuedAt));
}
