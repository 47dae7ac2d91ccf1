using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Walrus.EntityFrameworkCore.Inbox;

/// <summary>Keeps handlers from committing the inbox's transaction, and from running a command after its end. Thread-safe.</summary>
/// <remarks>It observes EF Core's events, because <c>UseInbox</c> cannot add an interceptor to the context's options.</remarks>
internal sealed class TransactionGuard : IObserver<KeyValuePair<string, object?>>, IDisposable
{
    public const string Ended =
        "The inbox's transaction ended during the handler. Do not commit it, roll it back or catch a database's error: throw instead.";

    private readonly ConcurrentDictionary<DbContext, DbTransaction> _handling = new(ReferenceEqualityComparer.Instance);
    private readonly ConcurrentDictionary<DiagnosticListener, Lazy<IDisposable>> _subscriptions = new();

    /// <summary>Call before the context's first command, because EF Core remembers for a second that nobody observes commands.</summary>
    public void Observe(DbContext db)
    {
        if (db.GetService<DiagnosticSource>() is DiagnosticListener events)
        {
            _ = _subscriptions.GetOrAdd(events, static (source, self) => new(() => source.Subscribe(self, IsGuarded)), this).Value;
        }
    }

    public void Enter(DbContext db, DbTransaction transaction) => _handling[db] = transaction;

    public void Exit(DbContext db) => _handling.TryRemove(db, out _);

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (!IsGuarded(value.Key) || value.Value is not DbContextEventData { Context: { } db } || !_handling.TryGetValue(db, out var own))
        {
            return;
        }

        if (value.Value is TransactionEventData)
        {
            throw new InvalidOperationException("A handler must not commit the inbox's transaction. Return instead, which commits it.");
        }

        // After a deadlock, SQL Server has rolled the transaction back, and its client runs further commands without one.
        if (value.Value is CommandEventData { Command.Transaction: var used } && (used != own || own.Connection is null))
        {
            throw new InvalidOperationException(Ended);
        }
    }

    public void OnError(Exception error)
    {
    }

    public void OnCompleted()
    {
    }

    public void Dispose()
    {
        foreach (DiagnosticListener events in _subscriptions.Keys)
        {
            _subscriptions.TryRemove(events, out Lazy<IDisposable>? subscription);
            subscription?.Value.Dispose();
        }
    }

    private static bool IsGuarded(string name) =>
        name == RelationalEventId.TransactionCommitting.Name || name == RelationalEventId.CommandExecuting.Name;
}
