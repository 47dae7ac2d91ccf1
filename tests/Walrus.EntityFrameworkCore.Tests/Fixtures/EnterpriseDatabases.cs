using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata.Builders;

namespace Walrus.EntityFrameworkCore.Tests.Fixtures;

/// <summary>Gives every entity type a tenant, audit columns and soft deletion, as the base context of a large application does.</summary>
/// <remarks>An application's contexts also have global filters, which hide every row. The contexts of a test's checks have none.</remarks>
internal sealed class EnterpriseDatabases(IDatabases plain) : IDatabases
{
    public Action<DbContextOptionsBuilder> Next()
    {
        Action<DbContextOptionsBuilder> connect = plain.Next();
        return options =>
        {
            connect(options.AddInterceptors(new Auditor()));
            _ = options.Options.FindExtension<CoreOptionsExtension>()?.ApplicationServiceProvider is null
                ? options.ReplaceService<IModelCustomizer, AuditedModel>()
                : options.ReplaceService<IModelCustomizer, FilteredModel>();
        };
    }

    private enum Origin
    {
        Unknown,
        Request,
    }

    private class AuditedModel(ModelCustomizerDependencies dependencies) : RelationalModelCustomizer(dependencies)
    {
        public override void Customize(ModelBuilder modelBuilder, DbContext context)
        {
            base.Customize(modelBuilder, context);
            foreach (Type type in modelBuilder.Model.GetEntityTypes().Select(static entity => entity.ClrType).ToList())
            {
                Extend(modelBuilder.Entity(type));
            }
        }

        protected virtual void Extend(EntityTypeBuilder entity)
        {
            entity.Property<string>("Tenant").IsRequired();
            entity.Property<string?>("ChangedBy");
            entity.Property<DateTime>("CreatedAt");
            entity.Property<Origin>("Origin").HasConversion<string>();
            entity.Property<Guid>("Version").IsConcurrencyToken();
            entity.Property<int>("Revision").HasDefaultValue(1);
            entity.Property<bool>("IsDeleted");
        }
    }

    private sealed class FilteredModel(ModelCustomizerDependencies dependencies) : AuditedModel(dependencies)
    {
        protected override void Extend(EntityTypeBuilder entity)
        {
            base.Extend(entity);
            ParameterExpression row = Expression.Parameter(entity.Metadata.ClrType);
            Expression isOwn = Expression.Equal(Column(typeof(string), "Tenant"), Expression.Constant("another tenant"));
            entity.HasQueryFilter("tenant", Expression.Lambda(isOwn, row));
            entity.HasQueryFilter("deleted", Expression.Lambda(Expression.Not(Column(typeof(bool), "IsDeleted")), row));

            Expression Column(Type type, string name) =>
                Expression.Call(typeof(EF), nameof(EF.Property), [type], row, Expression.Constant(name));
        }
    }

    private sealed class Auditor : SaveChangesInterceptor
    {
        public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
        {
            IEnumerable<EntityEntry> entries = eventData.Context!.ChangeTracker.Entries();
            foreach (EntityEntry entry in entries.Where(static one => one.State != EntityState.Unchanged))
            {
                if (entry.State == EntityState.Deleted)
                {
                    entry.State = EntityState.Modified;
                    entry.CurrentValues["IsDeleted"] = true;
                }

                entry.CurrentValues["Tenant"] = "herring shop";
                entry.CurrentValues["CreatedAt"] = TimeProvider.System.GetUtcNow().UtcDateTime;
                entry.CurrentValues["Origin"] = Origin.Request;
                entry.CurrentValues["Version"] = Guid.NewGuid();
            }

            return result;
        }

        public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
            DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default) =>
            new(SavingChanges(eventData, result));
    }
}
