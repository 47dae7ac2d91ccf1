using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.Logging;

namespace Walrus.EntityFrameworkCore.Outbox;

/// <summary>
/// Checks the records that one use of a context has added. It is a service of that context, so it learns when the context is disposed or
/// returns to its pool. Not thread-safe.
/// </summary>
internal sealed class AddedRecords : IResettableService, IDisposable
{
    private Use? _use;

    /// <summary>True from a record's addition until the commit that stores it.</summary>
    public bool AwaitsCommit { get; set; }

    public static AddedRecords Of(DbContext db) => db.GetService<AddedRecords>();

    /// <summary>Returns the new record's <see cref="OutboxRecord.AddedAs"/>.</summary>
    public long Add(DbContext db, ILogger log)
    {
        AwaitsCommit = true;
        _use ??= new Use(db.ChangeTracker, db.GetType().Name, log);
        Enlist(db);
        return ++_use.Count;
    }

    /// <summary>Makes the ambient transaction, if any, depend on the saving of this context's records.</summary>
    public void Enlist(DbContext db)
    {
        if (_use is not null && (db.Database.GetEnlistedTransaction() ?? Transaction.Current) is { } ambient && ambient != _use.Enlisted)
        {
            // With an ordinary enlistment beside its own, Npgsql would need a two-phase commit.
            ambient.EnlistVolatile(_use, EnlistmentOptions.EnlistDuringPrepareRequired);
            _use.Enlisted = ambient;
        }
    }

    /// <summary>Returns a record that the context tracks and has not inserted, or null.</summary>
    public OutboxRecord? FindUnsaved() => _use?.FindUnsaved();

    /// <summary>SQL Server inserts several rows with one MERGE, which need not number them in order.</summary>
    public void RequireOrder()
    {
        Dictionary<long, long> newest = [];
        foreach (EntityEntry<OutboxRecord> entry in _use?.ListEntries().OrderBy(static entry => entry.Entity.AddedAs).ToArray() ?? [])
        {
            PropertyEntry<OutboxRecord, long> sequence = entry.Property(static row => row.Sequence);
            if (!sequence.IsTemporary && newest.GetValueOrDefault(entry.Entity.KeyHash, long.MinValue) > sequence.CurrentValue)
            {
                throw new InvalidOperationException(
                    $"The database has numbered the outbox's records for {entry.Entity.Topic} out of order, so they must not be committed. "
                        + "Repeat the transaction. If it fails again, set MaxBatchSize(1) in the provider's options.");
            }

            newest[entry.Entity.KeyHash] = sequence.CurrentValue;
        }
    }

    public void ResetState()
    {
        _use?.End();
        _use = null;
        AwaitsCommit = false;
    }

    public Task ResetStateAsync(CancellationToken cancellationToken = default)
    {
        ResetState();
        return Task.CompletedTask;
    }

    public void Dispose() => ResetState();

    /// <summary>Aborts a <see cref="TransactionScope"/> that would leave a record behind. The context may have ended before it.</summary>
    private sealed class Use(ChangeTracker tracker, string context, ILogger log) : IEnlistmentNotification
    {
        private OutboxRecord? _leftBehind;
        private bool _hasEnded;

        public long Count { get; set; }

        public Transaction? Enlisted { get; set; }

        public EntityEntry<OutboxRecord>[] ListEntries()
        {
            // This also runs inside SaveChanges, where it must not detect changes.
            bool detectsChanges = tracker.AutoDetectChangesEnabled;
            tracker.AutoDetectChangesEnabled = false;
            try
            {
                return [.. tracker.Entries<OutboxRecord>().Where(static entry => entry.Entity.AddedAs > 0)];
            }
            finally
            {
                tracker.AutoDetectChangesEnabled = detectsChanges;
            }
        }

        /// <summary>Inside SaveChanges, an inserted row still has the state Added.</summary>
        public OutboxRecord? FindUnsaved() => _hasEnded
            ? _leftBehind
            : Array.Find(ListEntries(), static entry => entry.Property(nameof(OutboxRecord.Sequence)).IsTemporary)?.Entity;

        public void End()
        {
            _leftBehind = FindUnsaved();
            _hasEnded = true;
            if (_leftBehind is not null)
            {
                log.RecordNotSaved(context, _leftBehind.Topic);
            }
        }

        public void Prepare(PreparingEnlistment preparingEnlistment)
        {
            if (FindUnsaved() is { } row)
            {
                preparingEnlistment.ForceRollback(CommitWatcher.Unsaved(context, row));
                return;
            }

            preparingEnlistment.Done();
        }

        public void Commit(Enlistment enlistment) => enlistment.Done();

        public void Rollback(Enlistment enlistment) => enlistment.Done();

        public void InDoubt(Enlistment enlistment) => enlistment.Done();
    }
}
