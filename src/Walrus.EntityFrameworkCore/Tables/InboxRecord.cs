namespace Walrus.EntityFrameworkCore;

/// <summary>A row of <c>walrus_inbox</c>: a record whose handler has committed or failed.</summary>
public class InboxRecord
{
    /// <summary>A hash of the topic, the group, and the record's ID and content.</summary>
    public virtual Guid Id { get; set; }

    /// <summary>The topic.</summary>
    public virtual string Topic { get; set; } = "";

    /// <summary>The group.</summary>
    public virtual string Group { get; set; } = "";

    /// <summary>Null if a handler has committed. Otherwise the copy that failed, as <c>partition:offset</c>.</summary>
    public virtual string? FailedCopy { get; set; }

    /// <summary>When the row may be deleted, in Unix milliseconds.</summary>
    public virtual long ExpiresAt { get; set; }
}
