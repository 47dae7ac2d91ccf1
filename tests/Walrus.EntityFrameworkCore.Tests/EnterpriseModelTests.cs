using Walrus.EntityFrameworkCore.Tests.Fixtures;

namespace Walrus.EntityFrameworkCore.Tests;

public sealed class EnterpriseSqliteOutboxTests(SqliteDatabases databases)
    : OutboxTests(new EnterpriseDatabases(databases)), IClassFixture<SqliteDatabases>;

public sealed class EnterprisePostgresInboxTests(PostgresDatabases databases)
    : InboxTests(new EnterpriseDatabases(databases)), IClassFixture<PostgresDatabases>;

[Trait("Run", "long")]
public sealed class EnterprisePostgresOutboxTests(PostgresDatabases databases)
    : OutboxTests(new EnterpriseDatabases(databases)), IClassFixture<PostgresDatabases>;

[Trait("Run", "long")]
public sealed class EnterpriseSqliteInboxTests(SqliteDatabases databases)
    : InboxTests(new EnterpriseDatabases(databases)), IClassFixture<SqliteDatabases>;
