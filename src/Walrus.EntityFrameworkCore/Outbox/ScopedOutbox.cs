using Microsoft.EntityFrameworkCore;
using Walrus.Client;

namespace Walrus.EntityFrameworkCore.Outbox;

/// <summary>A scope's <see cref="IOutbox"/>. It resolves the context at its first use, so that the context can depend on it.</summary>
internal sealed class ScopedOutbox(Func<DbContext> resolve) : IOutbox
{
    private DbContext? _db;

    private IOutbox Outbox => (_db ??= resolve()).GetOutbox();

    public Guid Add<T>(string topic, ProducerRecord<T> record) => Outbox.Add(topic, record);

    public Task<Guid> AddAsync<T>(string topic, ProducerRecord<T> record, CancellationToken cancellationToken = default) =>
        Outbox.AddAsync(topic, record, cancellationToken);

    public void ThrowIfUnsaved(string inboxContext)
    {
        if (_db is not null && AddedRecords.Of(_db).FindUnsaved() is { } row)
        {
            throw new InvalidOperationException(
                $"The handler added a record for {row.Topic} to the outbox of {_db.GetType().Name}, but the inbox saves only "
                    + $"{inboxContext}. Use the same context for AddOutbox and UseInbox.");
        }
    }
}
