using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Walrus.Client;
using Walrus.EntityFrameworkCore.Tables;

namespace Walrus.EntityFrameworkCore.Outbox;

/// <summary>Adds rows to a context's change tracker. It keeps no records itself, so a pooled context carries none over.</summary>
internal sealed class ContextOutbox(DbContext db, OutboxServices outbox) : IOutbox
{
    public Guid Add<T>(string topic, ProducerRecord<T> record)
    {
        Task<SerializedRecord> serializing = outbox.Producer.SerializeForLaterAsync(new TopicName(topic), record, CancellationToken.None);
        return serializing.IsCompleted
            ? Track(topic, serializing.GetAwaiter().GetResult())
            : throw new InvalidOperationException($"The serializer of {typeof(T).Name} is asynchronous. Call AddAsync instead of Add.");
    }

    public async Task<Guid> AddAsync<T>(string topic, ProducerRecord<T> record, CancellationToken cancellationToken = default) =>
        Track(topic, await outbox.Producer.SerializeForLaterAsync(new TopicName(topic), record, cancellationToken));

    private Guid Track(string topic, SerializedRecord record)
    {
        DateTimeOffset now = outbox.Time.GetUtcNow();
        OutboxRecord added = OutboxRows.ToRow(topic, record, Guid.CreateVersion7(now), now);
        outbox.Rejected.Check(added, outbox.Now);
        if (db.Set<OutboxRecord>().EntityType.GetChangeTrackingStrategy() != ChangeTrackingStrategy.Snapshot)
        {
            added = (OutboxRecord)db.Entry(added).CurrentValues.ToObject(); // Creates a proxy, as a query does.
        }

        added.AddedAs = AddedRecords.Of(db).Add(db, outbox.Log);
        EntityEntry<OutboxRecord> entry = db.Add(added);
        if (!entry.Property(static row => row.Sequence).IsTemporary)
        {
            entry.State = EntityState.Detached;
            throw new InvalidOperationException(
                $"{outbox.Contexts.Name} assigns OutboxRecord.Sequence before the insert, as HiLo does, which would reorder records. "
                    + "Make that property an identity column, and the table's only key.");
        }

        // A single MERGE would commit before its order is checked.
        if (db.IsSqlServer() && db.Database.AutoTransactionBehavior == AutoTransactionBehavior.WhenNeeded)
        {
            db.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
        }

        return entry.Entity.Id;
    }
}
