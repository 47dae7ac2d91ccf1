using Microsoft.EntityFrameworkCore;

namespace Walrus.EntityFrameworkCore.Tables;

internal static class ContextExtensions
{
    /// <summary>All rows of a table of this package. An application's filter for tenants or soft deletion would hide some.</summary>
    public static IQueryable<TRow> Rows<TRow>(this DbContext db)
        where TRow : class => db.Set<TRow>().IgnoreQueryFilters();

    public static bool IsSqlServer(this DbContext db) => db.Database.ProviderName == "Microsoft.EntityFrameworkCore.SqlServer";

    public static bool IsSqlite(this DbContext db) => db.Database.ProviderName == "Microsoft.EntityFrameworkCore.Sqlite";
}
