using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Walrus.EntityFrameworkCore.Tests.Fixtures;

/// <summary>Delays or fails one instance's use of its database. Each failure happens once.</summary>
internal sealed class DatabaseFaults : DbCommandInterceptor, IDbTransactionInterceptor
{
    private Func<Task>? _beforeDelete;
    private int _failsBeforeCommit;
    private int _failsAfterCommit;
    private int _deletes;

    public TimeSpan ReadDelay { get; set; }

    public int Deletes => _deletes;

    public void BeforeNextDelete(Func<Task> action) => _beforeDelete = action;

    public void FailNextCommit() => _failsBeforeCommit = 1;

    /// <summary>The commit succeeds, but its caller gets an error that a retrying strategy treats as transient.</summary>
    public void LoseNextCommitResponse() => _failsAfterCommit = 1;

    public override async ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        bool isDelete = command.CommandText.StartsWith("DELETE", StringComparison.Ordinal)
            && command.CommandText.Contains("walrus_outbox", StringComparison.Ordinal);
        Interlocked.Add(ref _deletes, isDelete ? 1 : 0);
        if (isDelete && Interlocked.Exchange(ref _beforeDelete, null) is { } action)
        {
            await action();
        }

        return result;
    }

    public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command,
        CommandEventData eventData,
        InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken = default)
    {
        if (eventData.CommandSource == CommandSource.LinqQuery)
        {
            await Task.Delay(ReadDelay, TimeProvider.System, cancellationToken);
        }

        return result;
    }

    public ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default)
    {
        return Interlocked.Exchange(ref _failsBeforeCommit, 0) == 1 ? throw new TimeoutException("The commit was lost.") : new(result);
    }

    public Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default) =>
        Interlocked.Exchange(ref _failsAfterCommit, 0) == 1 ? throw new TimeoutException("The response was lost.") : Task.CompletedTask;
}
