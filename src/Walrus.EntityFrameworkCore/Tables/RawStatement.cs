using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace Walrus.EntityFrameworkCore.Tables;

/// <summary>A statement that races with other instances. It bypasses EF Core, which logs a lost race as an error.</summary>
internal sealed class RawStatement<TRow>(DbContext db) : IAsyncDisposable
{
    private readonly ISqlGenerationHelper _sql = db.GetService<ISqlGenerationHelper>();
    private readonly DbCommand _command = db.Database.GetDbConnection().CreateCommand();

    public IEntityType Entity { get; } = db.Model.FindEntityType(typeof(TRow))!;

    public string Table => _sql.DelimitIdentifier(Store.Name, Store.Schema);

    private StoreObjectIdentifier Store => StoreObjectIdentifier.Table(Entity.GetTableName()!, Entity.GetSchema());

    public string Column(string property) => _sql.DelimitIdentifier(Entity.GetProperty(property).GetColumnName(Store)!);

    /// <summary>Adds a parameter of a property's type, and returns its placeholder.</summary>
    public string Parameter(string property, object? value)
    {
        string name = FormattableString.Invariant($"p{_command.Parameters.Count}");
        RelationalTypeMapping type = Entity.GetProperty(property).GetRelationalTypeMapping();
        _command.Parameters.Add(type.CreateParameter(_command, _sql.GenerateParameterName(name), value));
        return _sql.GenerateParameterNamePlaceholder(name);
    }

    /// <summary>Returns a comparison or an assignment of a column and a new parameter.</summary>
    public string Pair(string property, string sign, object? value) => $"{Column(property)} {sign} {Parameter(property, value)}";

    public async Task<bool> ChangesRowsAsync(string text, CancellationToken cancellationToken)
    {
        await db.Database.OpenConnectionAsync(cancellationToken);
        try
        {
            _command.Transaction = db.Database.CurrentTransaction?.GetDbTransaction();
            _command.CommandTimeout = db.Database.GetCommandTimeout() ?? _command.CommandTimeout;
            _command.CommandText = db.IsSqlServer() ? $"SET NOCOUNT OFF; {text}" : text;
            int changed = await _command.ExecuteNonQueryAsync(cancellationToken);
            return changed >= 0
                ? changed > 0
                : throw new InvalidOperationException($"The database did not count the changed rows of {Table}.");
        }
        finally
        {
            await db.Database.CloseConnectionAsync();
        }
    }

    public ValueTask DisposeAsync() => _command.DisposeAsync();
}
