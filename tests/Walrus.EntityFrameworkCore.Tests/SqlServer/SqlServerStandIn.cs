using System.Collections.Concurrent;
using System.Data;
using System.Net;
using System.Net.Sockets;
using Microsoft.EntityFrameworkCore;
using Walrus.EntityFrameworkCore.Tests.Fixtures;

namespace Walrus.EntityFrameworkCore.Tests.SqlServer;

/// <summary>A statement, and the state of its session when it ran.</summary>
internal sealed record Statement(string Text, IsolationLevel Level, bool IsInTransaction)
{
    public bool Begins(string word) => Text.StartsWith(word, StringComparison.Ordinal);

    public bool Has(string part) => Text.Contains(part, StringComparison.Ordinal);
}

/// <summary>
/// A server for the real SqlClient that stores nothing, and lists its statements. It follows SQL Server's documentation on sessions,
/// deadlocks and row counts, and has not been compared with a real server.
/// </summary>
internal sealed class SqlServerStandIn : IDatabases, IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _accepting;
    private long _identity;

    public SqlServerStandIn()
    {
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public ConcurrentQueue<Statement> Statements { get; } = new();

    /// <summary>The level that an earlier user has left on each pooled connection.</summary>
    public IsolationLevel InitialLevel { get; init; } = IsolationLevel.ReadCommitted;

    /// <summary>False stands for a server whose <c>user options</c> include NOCOUNT.</summary>
    public bool CountsRows { get; init; } = true;

    public bool HasSnapshots { get; init; } = true;

    public bool MergesInOrder { get; init; } = true;

    public Func<Statement, bool> IsDeadlockVictim { get; init; } = static _ => false;

    public long NextIdentity() => Interlocked.Increment(ref _identity);

    public Action<DbContextOptionsBuilder> Next()
    {
        int port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        return options => options.UseSqlServer($"Server=tcp:127.0.0.1,{port};User ID=shop;Password=shop;Encrypt=False;Connect Timeout=60");
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stopping.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> sessions = [];
        try
        {
            while (true)
            {
                sessions.Add(ServeAsync(await _listener.AcceptSocketAsync(_stopping.Token)));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(sessions);
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        await using NetworkStream stream = new(socket, ownsSocket: true);
        StandInSession session = new(this);
        try
        {
            while (true)
            {
                await stream.WriteAsync(session.Respond(await TdsRequest.ReadAsync(stream, _stopping.Token)), _stopping.Token);
            }
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            // The client or the test has ended.
        }
    }
}
