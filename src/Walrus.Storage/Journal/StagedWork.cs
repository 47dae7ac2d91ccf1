namespace Walrus.Storage.Journal;

/// <summary>
/// A work item in the commit queue. The committer calls <see cref="TryWrite"/>, then exactly one of <see cref="Complete"/> and
/// <see cref="Fail"/>.
/// </summary>
internal abstract class StagedWork
{
    /// <summary>True if the journal must be flushed before <see cref="Complete"/> is called.</summary>
    public abstract bool NeedsFlush { get; }

    /// <summary>True if the work frees disk space, so it is attempted even when the disk is full.</summary>
    public virtual bool FreesSpace => false;

    /// <summary>True if later appends must not join a batch that was queued before this work.</summary>
    public virtual bool IsBarrier => false;

    /// <summary>The number of callers that wait for this work item to complete.</summary>
    public abstract int Waiters { get; }

    /// <summary>The bytes that this work item counts against the commit queue's size limit (<see cref="StagingBudget"/>).</summary>
    public virtual int StagedBytes => 0;

    /// <summary>
    /// Writes this work item's records under the journal write lock. Returns false, without writing anything, if the journal is full. The
    /// committer then retries when there is space.
    /// </summary>
    public abstract bool TryWrite(JournalWriter writer);

    /// <summary>Makes the written records visible to readers. Runs under the journal write lock.</summary>
    public virtual void Publish()
    {
    }

    /// <summary>Reports success at the given durability. Must not throw.</summary>
    public abstract void Complete(Durability reached);

    /// <summary>Reports failure: the work will not be done or, after a failed flush, its outcome is unknown. Must not throw.</summary>
    public abstract void Fail(StorageException cause);
}
