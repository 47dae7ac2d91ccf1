using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Walrus.EntityFrameworkCore;

/// <summary>Adds the tables of the outbox and the inbox to a model.</summary>
public static class WalrusModelBuilderExtensions
{
    private const int NameLengthMax = 255;

    /// <summary>Adds <c>walrus_outbox</c>, <c>walrus_inbox</c> and <c>walrus_leases</c>. The next migration creates them.</summary>
    /// <param name="model">The argument of <c>OnModelCreating</c>.</param>
    /// <param name="schema">The tables' schema. Default: the model's.</param>
    public static ModelBuilder AddWalrusTables(this ModelBuilder model, string? schema = null)
    {
        ArgumentNullException.ThrowIfNull(model);

        // The rows raise no notifications, whatever the model's own entities do, unless proxies add them.
        bool hasProxies = model.Model["ModelValidator.FullChangeTrackingNotificationsRequired"] is true;
        ChangeTrackingStrategy tracking = hasProxies ? model.Model.GetChangeTrackingStrategy() : ChangeTrackingStrategy.Snapshot;
        model.Entity<OutboxRecord>(outbox =>
        {
            outbox.ToTable("walrus_outbox", schema).HasChangeTrackingStrategy(tracking);
            outbox.HasKey(row => row.Sequence);
            outbox.HasIndex(row => new { row.KeyHash, row.FailedAt });
            outbox.Property(row => row.EnqueuedAt).HasColumnName(ColumnNameFor(outbox.Metadata, "CreatedAt"));
            outbox.Property(row => row.Topic).HasMaxLength(NameLengthMax);
            outbox.Property(row => row.ErrorType).HasMaxLength(NameLengthMax);
            outbox.Property(row => row.Error).HasMaxLength(OutboxRecord.ErrorLengthMax);
        });
        model.Entity<InboxRecord>(inbox =>
        {
            inbox.ToTable("walrus_inbox", schema).HasChangeTrackingStrategy(tracking);
            inbox.HasIndex(row => row.ExpiresAt);
            inbox.Property(row => row.Id).ValueGeneratedNever();
            inbox.Property(row => row.Topic).HasMaxLength(NameLengthMax);
            inbox.Property(row => row.Group).HasMaxLength(NameLengthMax);
            inbox.Property(row => row.FailedCopy).HasMaxLength(NameLengthMax);
        });
        model.Entity<WalrusLease>(leases =>
        {
            leases.ToTable("walrus_leases", schema).HasChangeTrackingStrategy(tracking);
            leases.Property(row => row.Id).HasMaxLength(NameLengthMax);
        });
        return model;
    }

    /// <summary>Asks the naming conventions. The mapped property has another name, which leaves this one to audit columns.</summary>
    private static string ColumnNameFor(IMutableEntityType entity, string property)
    {
        if (entity.FindProperty(property) is { } audit)
        {
            return audit.GetColumnName();
        }

        string column = entity.AddProperty(property, typeof(long)).GetColumnName();
        entity.RemoveProperty(property);
        return column;
    }
}
