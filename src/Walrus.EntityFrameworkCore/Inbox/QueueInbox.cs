using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Client;
using Walrus.EntityFrameworkCore.Outbox;
using Walrus.EntityFrameworkCore.Tables;

namespace Walrus.EntityFrameworkCore.Inbox;

/// <summary>Commits a record's ID together with its handler's changes. Thread-safe.</summary>
/// <remarks>
/// The ID is inserted first, so a second holder of the record waits at the primary key and never runs the handler beside the first. After
/// any failure, including a commit with an unknown outcome, the queue delivers the record again, and the table decides.
/// </remarks>
internal sealed class QueueInbox(IServiceProvider services, Type contextType, TimeSpan retention, bool isOrderedByKey)
    : IQueueInbox, IDisposable
{
    private const string BeforeInsert = "walrus_insert";
    private const string BeforeHandler = "walrus_handler";

    // SQLite has one writer. A handler that waited for it in the database would fail after 30 s.
    private static readonly ConditionalWeakTable<IServiceProvider, ConcurrentDictionary<Type, SemaphoreSlim>> Writers = [];

    private readonly TransactionGuard _guard = new();
    private readonly ContextScopes _contexts = new(services, contextType);
    private readonly RecordCopies _copies = new(services.GetRequiredService<WalrusClient>(), isOrderedByKey);
    private readonly TimeProvider _time = services.GetRequiredService<WalrusClient>().Time;
    private readonly ILogger _log = Telemetry.LogOf(services);
    private readonly Counter<long>? _repeats =
        Telemetry.MeterOf(services)?.CreateCounter<long>("walrus.inbox.repeats", "{record}", "Records that were skipped as repeats.");

    private SemaphoreSlim? _writer;

    public async Task RunAsync(Func<int, Task> consume, CancellationToken stopping)
    {
        try
        {
            await _contexts.CheckAsync();
            await _contexts.RunAsync(db =>
            {
                _guard.Observe(db);
                _writer = db.IsSqlite() ? Writers.GetOrCreateValue(services).GetOrAdd(contextType, static _ => new(1)) : null;
                return ExistsAsync(db, Guid.Empty, stopping);
            });
        }
        catch (Exception failure) when (!stopping.IsCancellationRequested)
        {
            throw new QueueSetupException($"The inbox in {_contexts.Name} cannot be used: {failure.Reason()}", failure);
        }

        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task cleaning = new InboxCleaner(_contexts, retention, _time, _log).RunAsync(ended.Token);
        try
        {
            await consume(_writer is null ? int.MaxValue : 1);
        }
        finally
        {
            await ended.CancelAsync();
            await cleaning;
            Dispose();
        }
    }

    public void Dispose() => _guard.Dispose();

    public async Task HandleOnceAsync(Delivery delivery, Func<IServiceProvider, Task<bool>> handle, CancellationToken cancellationToken)
    {
        SemaphoreSlim? writer = _writer;
        await (writer?.WaitAsync(cancellationToken) ?? Task.CompletedTask);
        try
        {
            await HandleInTransactionAsync(delivery, handle, cancellationToken);
        }
        finally
        {
            writer?.Release();
        }
    }

    private Task<bool> HandleInTransactionAsync(
        Delivery delivery, Func<IServiceProvider, Task<bool>> handle, CancellationToken cancellationToken) =>
        _contexts.RunAsync(async (db, scope) =>
        {
            _guard.Observe(db);
            InboxRecord row = new()
            {
                Id = RecordIdentity.Of(delivery),
                Topic = delivery.Topic,
                Group = delivery.Group,
                ExpiresAt = (_time.GetUtcNow() + retention).ToUnixTimeMilliseconds(),
            };
            await using IDbContextTransaction transaction = await db.Database.BeginTransactionAsync(cancellationToken);
            if (!await TryClaimAsync(db, row, delivery, cancellationToken))
            {
                _log.RepeatSkipped(delivery.Group, delivery.Partition, delivery.Offset, delivery.Topic);
                _repeats?.Add(1, new(Telemetry.TopicTag, delivery.Topic), new("messaging.consumer.group.name", delivery.Group));
                return false;
            }

            await transaction.GetDbTransaction().SaveAsync(BeforeHandler, cancellationToken);
            bool isSaved = false;
            try
            {
                _guard.Enter(db, transaction.GetDbTransaction());
                if (!await handle(scope))
                {
                    return false;
                }

                await SaveAsync(db, transaction, row.Id, cancellationToken);
                scope.GetService<ScopedOutbox>()?.ThrowIfUnsaved(_contexts.Name);
                isSaved = true;
            }
            finally
            {
                _guard.Exit(db);
                if (!isSaved)
                {
                    await CommitFailureAsync(db, transaction, row.Id, delivery);
                }
            }

            await transaction.CommitAsync(cancellationToken);
            return true;
        });

    /// <summary>Locks the record's row, unless a handler has committed or another copy has become a dead letter.</summary>
    /// <remarks>A failed copy that awaits a retry is no reason to skip this one, because compaction could delete it before.</remarks>
    private async Task<bool> TryClaimAsync(DbContext db, InboxRecord row, Delivery delivery, CancellationToken cancellationToken)
    {
        if (await TryInsertAsync(db, row, cancellationToken))
        {
            return true;
        }

        bool isRetriedLetter = delivery.Data.FindHeader(RetriedRecords.OnlyGroupHeader) is not null;
        string? ownCopy = isRetriedLetter ? null : RecordCopies.PositionOf(delivery);
        if (await TryTakeOverAsync(db, row, ownCopy, cancellationToken))
        {
            return true;
        }

        var stored = await db.Rows<InboxRecord>().Where(one => one.Id == row.Id).Select(one => new { one.FailedCopy })
            .SingleOrDefaultAsync(cancellationToken)
            ?? throw new InvalidOperationException("The record's row in the inbox has just expired. The next attempt runs the handler.");
        if (stored.FailedCopy is null)
        {
            return false;
        }

        if (await _copies.IsFinishedAtAsync(delivery, stored.FailedCopy, cancellationToken))
        {
            _log.FailedRepeatSkipped(delivery.Group, delivery.Partition, delivery.Offset, delivery.Topic, stored.FailedCopy);
            return false;
        }

        return await TryTakeOverAsync(db, row, failedCopy: null, cancellationToken);
    }

    /// <summary>Locks the row if it names <paramref name="failedCopy"/>. Null stands for any failed copy.</summary>
    private static async Task<bool> TryTakeOverAsync(DbContext db, InboxRecord row, string? failedCopy, CancellationToken cancellationToken)
    {
        int updated = await db.Rows<InboxRecord>()
            .Where(stored => stored.Id == row.Id && stored.FailedCopy != null && (failedCopy == null || stored.FailedCopy == failedCopy))
            .ExecuteUpdateAsync(
                set => set.SetProperty(stored => stored.FailedCopy, (string?)null).SetProperty(stored => stored.ExpiresAt, row.ExpiresAt),
                cancellationToken);
        return updated > 0;
    }

    private static async Task<bool> TryInsertAsync(DbContext db, InboxRecord row, CancellationToken cancellationToken)
    {
        DbTransaction transaction = db.Database.CurrentTransaction!.GetDbTransaction();
        await transaction.SaveAsync(BeforeInsert, cancellationToken);
        try
        {
            return await db.InsertIfAbsentAsync(row, cancellationToken);
        }
        catch (DbException failure) when (!failure.IsTransient)
        {
            await transaction.RollbackAsync(BeforeInsert, cancellationToken); // PostgreSQL runs no query in a transaction that has failed.
            if (await ExistsAsync(db, row.Id, cancellationToken))
            {
                return false;
            }

            throw;
        }
    }

    /// <summary>Undoes the handler's changes, and commits only which copy has failed. The row stays locked in between.</summary>
    private async Task CommitFailureAsync(DbContext db, IDbContextTransaction transaction, Guid id, Delivery delivery)
    {
        try
        {
            db.ChangeTracker.Clear();
            if (db.Database.CurrentTransaction != transaction || transaction.GetDbTransaction().Connection is null)
            {
                return;
            }

            string copy = RecordCopies.PositionOf(delivery);
            await transaction.GetDbTransaction().RollbackAsync(BeforeHandler);
            await db.Rows<InboxRecord>().Where(row => row.Id == id)
                .ExecuteUpdateAsync(set => set.SetProperty(row => row.FailedCopy, copy));
            await transaction.CommitAsync();
        }
        catch (Exception failure)
        {
            _log.FailureNotStored(delivery.Group, delivery.Partition, delivery.Offset, delivery.Topic, failure.Reason());
        }
    }

    private static async Task SaveAsync(DbContext db, IDbContextTransaction transaction, Guid id, CancellationToken cancellationToken)
    {
        if (db.Database.CurrentTransaction != transaction || transaction.GetDbTransaction().Connection is null)
        {
            throw new InvalidOperationException(TransactionGuard.Ended);
        }

        db.Database.AutoSavepointsEnabled = false; // A failure ends the whole transaction anyway.
        if (await db.SaveChangesAsync(cancellationToken) > 0)
        {
            return;
        }

        // If the handler has caught a database error, PostgreSQL would roll back at the commit, and report success. Any statement fails.
        if (!await ExistsAsync(db, id, cancellationToken))
        {
            throw new InvalidOperationException(TransactionGuard.Ended);
        }
    }

    private static Task<bool> ExistsAsync(DbContext db, Guid id, CancellationToken cancellationToken) =>
        db.Rows<InboxRecord>().AnyAsync(row => row.Id == id, cancellationToken);
}
