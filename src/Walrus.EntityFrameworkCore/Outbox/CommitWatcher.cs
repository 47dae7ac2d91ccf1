using System.Data.Common;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Walrus.EntityFrameworkCore.Outbox;

/// <summary>Refuses a commit that would leave records behind, and wakes the relay after one that has records. Thread-safe.</summary>
/// <remarks>A missed commit only waits for the next poll.</remarks>
internal sealed class CommitWatcher(OutboxServices outbox) : SaveChangesInterceptor, IDbTransactionInterceptor
{
    public OutboxServices Outbox => outbox;

    public static InvalidOperationException Unsaved(string context, OutboxRecord row) =>
        new($"The outbox of {context} has an unsaved record for {row.Topic}. Call SaveChanges before the commit.");

    public InterceptionResult TransactionCommitting(DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        if (eventData.Context is not { } db || AddedRecords.Of(db) is not { AwaitsCommit: true } added)
        {
            return result;
        }

        if (added.FindUnsaved() is { } row)
        {
            throw Unsaved(outbox.Contexts.Name, row);
        }

        added.RequireOrder();
        return result;
    }

    public ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction,
        TransactionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default) => new(TransactionCommitting(transaction, eventData, result));

    public override int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        if (eventData.Context is not { Database.CurrentTransaction: null } db || AddedRecords.Of(db) is not { AwaitsCommit: true } added)
        {
            return result;
        }

        added.AwaitsCommit = added.FindUnsaved() is not null; // An earlier interceptor may have added a record after the save.
        if ((db.Database.GetEnlistedTransaction() ?? Transaction.Current) is { } ambient)
        {
            added.RequireOrder();
            ambient.TransactionCompleted += (_, _) => outbox.WakeRelay();
        }
        else
        {
            outbox.WakeRelay();
        }

        return result;
    }

    public override ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(SavedChanges(eventData, result));

    public void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData)
    {
        if (eventData.Context is { } db && AddedRecords.Of(db) is { AwaitsCommit: true } added)
        {
            added.AwaitsCommit = false;
            outbox.WakeRelay();
        }
    }

    public Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionCommitted(transaction, eventData);
        return Task.CompletedTask;
    }
}
