using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Walrus.EntityFrameworkCore.Outbox;

/// <summary>
/// Ties a context's earlier records to the ambient transaction of a statement such as <c>ExecuteUpdate</c>, which writes without saving
/// them. Thread-safe.
/// </summary>
internal sealed class StatementWatcher : DbCommandInterceptor
{
    public static StatementWatcher Instance { get; } = new();

    public override InterceptionResult<int> NonQueryExecuting(DbCommand command, CommandEventData eventData, InterceptionResult<int> result)
    {
        if (eventData.Context is { } db && AddedRecords.Of(db) is { AwaitsCommit: true } added)
        {
            added.Enlist(db);
        }

        return result;
    }

    public override ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default) =>
        new(NonQueryExecuting(command, eventData, result));
}
