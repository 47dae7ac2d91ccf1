using Microsoft.EntityFrameworkCore;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.EntityFrameworkCore.Tests.Fixtures;

/// <summary>Gives each test of a class a database of its own.</summary>
public interface IDatabases
{
    Action<DbContextOptionsBuilder> Next();
}

public sealed class SqliteDatabases : IDatabases, IDisposable
{
    private readonly TempDirectory _directory = new();
    private int _count;

    public Action<DbContextOptionsBuilder> Next()
    {
        string file = _directory.File($"{++_count}.db");
        return options => options.UseSqlite($"Data Source={file}");
    }

    public void Dispose() => _directory.Dispose();
}

/// <summary>Its contexts have a retrying execution strategy.</summary>
public sealed class PostgresDatabases : IDatabases, IAsyncLifetime
{
    private PostgresServer? _server;
    private int _count;

    public static void SkipIfMissing() => Assert.SkipWhen(PostgresServer.Programs is null, "PostgreSQL is not installed.");

    public async ValueTask InitializeAsync()
    {
        if (PostgresServer.Programs is not null)
        {
            _server = await PostgresServer.StartAsync();
        }
    }

    public Action<DbContextOptionsBuilder> Next()
    {
        SkipIfMissing();
        string connection = _server!.ConnectionStringOf($"shop{++_count}");
        return options => options.UseNpgsql(connection, static npgsql => npgsql.EnableRetryOnFailure());
    }

    public ValueTask DisposeAsync() => _server?.DisposeAsync() ?? ValueTask.CompletedTask;
}
