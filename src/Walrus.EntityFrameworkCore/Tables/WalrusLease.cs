namespace Walrus.EntityFrameworkCore;

/// <summary>A row of <c>walrus_leases</c>: the instance that publishes the outbox, or that deletes old IDs from the inbox.</summary>
public class WalrusLease
{
    /// <summary>The job: <c>outbox</c> or <c>inbox</c>.</summary>
    public virtual string Id { get; set; } = "";

    /// <summary>The last holder.</summary>
    public virtual Guid Owner { get; set; }

    /// <summary>When the lease ends, in Unix milliseconds.</summary>
    public virtual long ExpiresAt { get; set; }
}
