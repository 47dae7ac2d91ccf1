using System.Data.Common;
using Microsoft.EntityFrameworkCore;

namespace Walrus.EntityFrameworkCore.Tables;

/// <summary>Gives a job to one instance at a time. It only avoids repeated work: no guarantee depends on it, or on the clocks.</summary>
/// <remarks>Each step is one statement outside a transaction, so a paused holder keeps no lock in the database.</remarks>
internal sealed class Lease(ContextScopes contexts, string job, TimeSpan duration, TimeProvider time)
{
    public static readonly TimeSpan DurationMax = TimeSpan.FromMinutes(1);

    private const string SerializationFailure = "40001";

    private readonly Guid _owner = Guid.CreateVersion7(time.GetUtcNow());
    private long _renewedAt;
    private volatile bool _isHeld;

    /// <summary>Whether the last acquisition or renewal succeeded. Thread-safe.</summary>
    /// <remarks>It ignores the expiry, because a slow database can use up the whole duration before the work begins.</remarks>
    public bool IsHeld => _isHeld;

    public TimeSpan RenewalInterval => duration / 3;

    private TimeSpan Age => time.GetElapsedTime(Volatile.Read(ref _renewedAt));

    public Task<bool> TryAcquireAsync() => contexts.RunAsync(async db =>
    {
        if (await TryExtendAsync(db, mayTakeOver: true))
        {
            return true;
        }

        if (!await TryCreateAsync(db))
        {
            return false;
        }

        return await TryExtendAsync(db, mayTakeOver: true);
    });

    /// <summary>Extends the lease if that is due, unless another instance has held it in between.</summary>
    public async Task RenewAsync()
    {
        if (Age >= RenewalInterval)
        {
            await contexts.RunAsync(db => TryExtendAsync(db, mayTakeOver: false));
        }
    }

    public Task ReleaseAsync() => contexts.RunAsync(db => TryUpdateAsync(db, expiresAt: 0, mayTakeOver: false));

    /// <summary>The first instance creates the row, as a lease that has ended.</summary>
    private async Task<bool> TryCreateAsync(DbContext db)
    {
        try
        {
            return await db.InsertIfAbsentAsync(new WalrusLease { Id = job }, CancellationToken.None);
        }
        catch (DbException)
        {
            if (await db.Rows<WalrusLease>().AnyAsync(row => row.Id == job))
            {
                return false;
            }

            throw;
        }
    }

    private async Task<bool> TryExtendAsync(DbContext db, bool mayTakeOver)
    {
        long began = time.GetTimestamp();
        _isHeld = await TryUpdateAsync(db, (time.GetUtcNow() + duration).ToUnixTimeMilliseconds(), mayTakeOver);
        if (_isHeld)
        {
            Volatile.Write(ref _renewedAt, began);
        }

        return _isHeld;
    }

    private async Task<bool> TryUpdateAsync(DbContext db, long expiresAt, bool mayTakeOver)
    {
        await using RawStatement<WalrusLease> sql = new(db);
        string isOwn = sql.Pair(nameof(WalrusLease.Owner), "=", _owner);
        string isFree = isOwn;
        if (mayTakeOver)
        {
            long now = time.GetUtcNow().ToUnixTimeMilliseconds();
            long implausible = now + (2 * (long)DurationMax.TotalMilliseconds); // Written by a clock that is far ahead.
            isFree += $" OR {sql.Pair(nameof(WalrusLease.ExpiresAt), "<=", now)}";
            isFree += $" OR {sql.Pair(nameof(WalrusLease.ExpiresAt), ">", implausible)}";
        }

        try
        {
            return await sql.ChangesRowsAsync(
                $"UPDATE {sql.Table} SET {isOwn}, {sql.Pair(nameof(WalrusLease.ExpiresAt), "=", expiresAt)} "
                    + $"WHERE {sql.Pair(nameof(WalrusLease.Id), "=", job)} AND ({isFree})",
                CancellationToken.None);
        }
        catch (DbException failure) when (failure.SqlState == SerializationFailure)
        {
            return false; // Above read committed, this is how the database reports a lost race.
        }
    }
}
