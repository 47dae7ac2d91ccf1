using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace Walrus.EntityFrameworkCore.Tables;

/// <summary>Inserts a row that another instance may insert too.</summary>
internal static class ConditionalInsert
{
    /// <summary>Returns false if the key exists. Waits for a transaction that has inserted it, and fails if that commits.</summary>
    /// <exception cref="DbException">The race was lost, or the database failed. Only a new query can tell which.</exception>
    public static async Task<bool> InsertIfAbsentAsync<TRow>(this DbContext db, TRow row, CancellationToken cancellationToken)
        where TRow : class
    {
        await using RawStatement<TRow> sql = new(db);
        IProperty[] properties = [.. sql.Entity.GetProperties().Where(static property => !IsAdded(property) || NeedsValue(property))];
        IProperty key = sql.Entity.GetProperty(nameof(InboxRecord.Id));
        string columns = string.Join(", ", properties.Select(property => sql.Column(property.Name)));
        string values = string.Join(", ", properties.Select(one => IsAdded(one) ? EmptyValue(one) : sql.Parameter(one.Name, ValueOf(one))));
        return await sql.ChangesRowsAsync(
            $"INSERT INTO {sql.Table} ({columns}) SELECT {values} "
                + $"WHERE NOT EXISTS (SELECT 1 FROM {sql.Table} WHERE {sql.Pair(key.Name, "=", ValueOf(key))})",
            cancellationToken);

        object? ValueOf(IProperty property) => property.PropertyInfo!.GetValue(row);
    }

    /// <summary>Whether the application has added the column to every entity type, as for a tenant or an audit.</summary>
    private static bool IsAdded(IProperty property) => property.IsShadowProperty();

    private static bool NeedsValue(IProperty property)
    {
        bool isGenerated = property.ValueGenerated.HasFlag(ValueGenerated.OnUpdate) || property.GetComputedColumnSql() is not null;
        return !property.IsNullable && !isGenerated && property.GetDefaultValueSql() is null && !property.TryGetDefaultValue(out _);
    }

    /// <summary>The value that a migration gives the existing rows of a new column.</summary>
    private static string EmptyValue(IProperty property)
    {
        RelationalTypeMapping mapping = property.GetRelationalTypeMapping();
        if (property.ClrType.IsValueType)
        {
            return mapping.GenerateSqlLiteral(Activator.CreateInstance(Nullable.GetUnderlyingType(property.ClrType) ?? property.ClrType));
        }

        Type stored = mapping.Converter?.ProviderClrType ?? property.ClrType;
        return mapping.GenerateProviderValueSqlLiteral(stored switch
        {
            { IsValueType: true } => Activator.CreateInstance(stored),
            { IsArray: true } => Array.CreateInstanceFromArrayType(stored, 0),
            _ => "",
        });
    }
}
