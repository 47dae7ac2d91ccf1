using Microsoft.EntityFrameworkCore;
using Walrus.EntityFrameworkCore.Tables;

namespace Walrus.EntityFrameworkCore.Outbox;

/// <summary>Rows in the order of their sequence numbers. <paramref name="IsFull"/> means that more may follow.</summary>
internal sealed record OutboxPage(List<OutboxRecord> Rows, bool IsFull);

/// <summary>The relay's statements. Each runs alone, without a transaction, so none holds a lock while the broker responds.</summary>
/// <remarks>No position is kept: every read starts at the oldest row, and so finds a transaction that committed late.</remarks>
internal sealed class OutboxTable(ContextScopes contexts)
{
    private const int PageRowsMax = 500;
    private const int PageBytesMax = 8 << 20;
    private const int SmallRowBytesMax = 4 << 10;
    private const int BacklogPartsMax = 1_000;

    private volatile bool _hasSnapshots;

    /// <summary>The oldest records of the other keys and topics, unless a failed record blocks their key.</summary>
    public Task<OutboxPage> ReadReadyAsync(List<long> exceptKeys, List<string> exceptTopics) => RunAsync(async db =>
    {
        await RequireSnapshotsAsync(db);
        IQueryable<OutboxRecord> rows = Except(Ready(db), exceptKeys);
        rows = exceptTopics.Count == 0 ? rows : rows.Where(row => !exceptTopics.Contains(row.Topic));
        return await ReadAsync(db, rows.OrderBy(row => row.Sequence));
    });

    /// <summary>The failed records that have waited longest for a retry. The records before them in their keys are published.</summary>
    public Task<OutboxPage> ReadFailedAsync(List<long> exceptKeys) => RunAsync(db =>
    {
        IQueryable<OutboxRecord> failed = Except(db.Rows<OutboxRecord>().Where(row => row.FailedAt > 0), exceptKeys);
        return ReadAsync(db, failed.OrderBy(row => row.FailedAt).ThenBy(row => row.Sequence));
    });

    public Task<bool> HasReadyAsync() => RunAsync(db => Ready(db).AnyAsync());

    public async Task DeleteAsync(IEnumerable<OutboxRecord> rows)
    {
        foreach (OutboxRecord[] some in rows.Chunk(PageRowsMax))
        {
            await RunAsync(db => Exactly(db, some).ExecuteDeleteAsync());
        }
    }

    public async Task MarkFailedAsync(IEnumerable<OutboxRecord> rows, PublishError error, long now)
    {
        foreach (OutboxRecord[] some in rows.Chunk(PageRowsMax))
        {
            await RunAsync(db => Exactly(db, some).ExecuteUpdateAsync(set => set
                .SetProperty(row => row.FailedAt, now)
                .SetProperty(row => row.ErrorType, Fit(db, nameof(OutboxRecord.ErrorType), error.Type))
                .SetProperty(row => row.Error, Fit(db, nameof(OutboxRecord.Error), error.Message))));
        }

        // The application may have shortened every text column.
        static string Fit(DbContext db, string property, string text)
        {
            int? length = db.Set<OutboxRecord>().EntityType.GetProperty(property).GetMaxLength();
            return length > 0 && length < text.Length ? text[..length.Value] : text;
        }
    }

    public Task<Backlog> MeasureAsync(CancellationToken cancellationToken) => RunAsync(async db => new Backlog(
        await db.Rows<OutboxRecord>()
            .GroupBy(row => new { row.Topic, row.ErrorType })
            .OrderBy(rows => rows.Min(row => row.EnqueuedAt))
            .Select(rows => new BacklogPart(
                rows.Key.Topic, rows.LongCount(), rows.Min(row => row.EnqueuedAt), rows.Key.ErrorType, rows.Max(row => row.Error)))
            .Take(BacklogPartsMax)
            .ToListAsync(cancellationToken)));

    private static IQueryable<OutboxRecord> Ready(DbContext db)
    {
        IQueryable<OutboxRecord> all = db.Rows<OutboxRecord>();
        return all.Where(row => !all.Any(failed => failed.KeyHash == row.KeyHash && failed.FailedAt > 0));
    }

    private static IQueryable<OutboxRecord> Except(IQueryable<OutboxRecord> rows, List<long> keys) =>
        keys.Count == 0 ? rows : rows.Where(row => !keys.Contains(row.KeyHash));

    /// <summary>Also compares the IDs, because a database that is restored or fails over can assign a sequence number again.</summary>
    private static IQueryable<OutboxRecord> Exactly(DbContext db, IEnumerable<OutboxRecord> rows)
    {
        List<long> sequences = [.. rows.Select(static row => row.Sequence)];
        List<Guid> ids = [.. rows.Select(static row => row.Id)];
        return db.Rows<OutboxRecord>().Where(row => sequences.Contains(row.Sequence) && ids.Contains(row.Id));
    }

    /// <summary>A database sends all that a query selects, so the content of large rows is loaded only once they fit in the page.</summary>
    private static async Task<OutboxPage> ReadAsync(DbContext db, IQueryable<OutboxRecord> query)
    {
        var found = await (
            from row in query.Take(PageRowsMax)
            let bytes = (long)row.Headers.Length + (row.Key == null ? 0 : row.Key.Length) + (row.Value == null ? 0 : row.Value.Length)
            select new
            {
                Bytes = bytes,
                Row = new OutboxRecord
                {
                    Sequence = row.Sequence,
                    Id = row.Id,
                    Topic = row.Topic,
                    KeyHash = row.KeyHash,
                    Key = bytes <= SmallRowBytesMax ? row.Key : null,
                    Value = bytes <= SmallRowBytesMax ? row.Value : null,
                    Headers = bytes <= SmallRowBytesMax ? row.Headers : null!,
                    Partition = row.Partition,
                    Timestamp = row.Timestamp,
                    DeliverAt = row.DeliverAt,
                    ErrorType = row.ErrorType,
                },
            }).ToListAsync();

        long total = 0;
        var fitting = found.TakeWhile((one, index) => (total += one.Bytes) <= PageBytesMax || index == 0).ToList();
        await LoadContentAsync(db, [.. fitting.Where(static one => one.Bytes > SmallRowBytesMax).Select(static one => one.Row)]);

        // A row without content has been published or discarded in between.
        List<OutboxRecord> rows = [.. fitting.Select(static one => one.Row).Where(static row => row.Headers is not null)];
        return new OutboxPage(rows, IsFull: found.Count == PageRowsMax || fitting.Count < found.Count);
    }

    private static async Task LoadContentAsync(DbContext db, OutboxRecord[] rows)
    {
        if (rows.Length == 0)
        {
            return;
        }

        Dictionary<long, OutboxRecord> bySequence = rows.ToDictionary(static row => row.Sequence);
        foreach (var content in await Exactly(db, rows).Select(row => new { row.Sequence, row.Key, row.Value, row.Headers }).ToListAsync())
        {
            OutboxRecord row = bySequence[content.Sequence];
            row.Key = content.Key;
            row.Value = content.Value;
            row.Headers = content.Headers;
        }
    }

    /// <summary>A read that takes locks can pass the place of a row before it is inserted, and then find a later row of its key.</summary>
    private async Task RequireSnapshotsAsync(DbContext db)
    {
        if (_hasSnapshots || !db.IsSqlServer())
        {
            return;
        }

        const string Query = "SELECT CAST(is_read_committed_snapshot_on AS int) FROM sys.databases WHERE name = DB_NAME()";
        _hasSnapshots = await db.Database.SqlQueryRaw<int>(Query).ToListAsync() is [1];
        if (!_hasSnapshots)
        {
            throw new InvalidOperationException(
                $"The database of {contexts.Name} reads without snapshots, which can reorder records. "
                    + "Run ALTER DATABASE CURRENT SET READ_COMMITTED_SNAPSHOT ON.");
        }
    }

    private Task<T> RunAsync<T>(Func<DbContext, Task<T>> work) => contexts.RunAsync(async db =>
    {
        if (!db.IsSqlServer())
        {
            return await work(db);
        }

        // A pooled connection keeps the level of its last transaction, which may read rows that are then rolled back.
        await db.Database.OpenConnectionAsync();
        try
        {
            await db.Database.ExecuteSqlRawAsync("SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
            return await work(db);
        }
        finally
        {
            await db.Database.CloseConnectionAsync();
        }
    });
}
