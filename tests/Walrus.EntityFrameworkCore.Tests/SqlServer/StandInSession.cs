using System.Data;
using System.Text.RegularExpressions;

namespace Walrus.EntityFrameworkCore.Tests.SqlServer;

/// <summary>One connection to the stand-in. As in SQL Server, its isolation level outlasts a transaction and the pool's reset.</summary>
internal sealed partial class StandInSession(SqlServerStandIn server)
{
    private const byte Begin = 5;
    private const byte Commit = 7;
    private const byte Rollback = 8;

    private static readonly IsolationLevel[] Levels =
    [
        IsolationLevel.Unspecified, IsolationLevel.ReadUncommitted, IsolationLevel.ReadCommitted, IsolationLevel.RepeatableRead,
        IsolationLevel.Serializable, IsolationLevel.Snapshot,
    ];

    private IsolationLevel _level = server.InitialLevel;
    private bool _countsRows = server.CountsRows;
    private bool _isInTransaction;

    public byte[] Respond(TdsRequest request)
    {
        TdsResponse response = new() { IsProcedure = request.Kind == TdsKind.Procedure };
        if (request.ResetsSession)
        {
            _countsRows = server.CountsRows;
            response.SessionReset();
        }

        switch (request.Kind)
        {
            case TdsKind.PreLogin:
                response.PreLogin();
                return response.ToPacket();
            case TdsKind.Login:
                response.LoggedIn();
                break;
            case TdsKind.Transaction:
                ChangeTransaction(request.Body, response);
                break;
            case TdsKind.Batch or TdsKind.Procedure:
                RunAll(request.ReadSql(), response);
                break;
        }

        response.RequestDone(isCancelled: request.Kind == TdsKind.Attention);
        return response.ToPacket();
    }

    [GeneratedRegex(@", \d+\)", RegexOptions.None, matchTimeoutMilliseconds: -1)]
    private static partial Regex MergedRow { get; }

    private void ChangeTransaction(ReadOnlySpan<byte> body, TdsResponse response)
    {
        bool isToSavepoint = body[0] == Rollback && body[2] > 0;
        if (body[0] == Begin)
        {
            _level = body[2] == 0 ? _level : Levels[body[2]];
            _isInTransaction = true;
            response.Began();
        }
        else if (body[0] is Commit or Rollback && !isToSavepoint)
        {
            server.Statements.Enqueue(new Statement(body[0] == Commit ? "COMMIT" : "ROLLBACK", _level, _isInTransaction));
            _isInTransaction = false;
            response.Ended(isCommit: body[0] == Commit);
        }
    }

    private void RunAll(string sql, TdsResponse response)
    {
        bool countedRows = _countsRows;
        foreach (string text in sql.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            Statement statement = new(text, _level, _isInTransaction);
            server.Statements.Enqueue(statement);
            if (server.IsDeadlockVictim(statement))
            {
                response.Error(1205, "The transaction was the victim of a deadlock.");
                response.Ended(isCommit: false);
                response.StatementDone(changed: null, hasFailed: true);
                _isInTransaction = false;
                break;
            }

            Run(statement, response);
        }

        _countsRows = response.IsProcedure ? countedRows : _countsRows; // A procedure's SET NOCOUNT ends with it.
    }

    private void Run(Statement statement, TdsResponse response)
    {
        if (statement.Begins("SET"))
        {
            _countsRows = statement.Has("NOCOUNT") ? statement.Has("OFF") : _countsRows;
            _level = statement.Has("ISOLATION LEVEL READ COMMITTED") ? IsolationLevel.ReadCommitted : _level;
            return;
        }

        if (statement.Begins("MERGE"))
        {
            int rows = MergedRow.Count(statement.Text);
            IEnumerable<int> places = server.MergesInOrder ? Enumerable.Range(0, rows) : Enumerable.Range(0, rows).Reverse();
            response.Table([0L, 0], places.Select(place => new object[] { server.NextIdentity(), place }));
        }
        else if (statement.Has("OUTPUT"))
        {
            object identity = statement.Has("walrus_outbox") ? server.NextIdentity() : (object)(int)server.NextIdentity();
            response.Table([identity], [identity]);
        }
        else if (statement.Has("is_read_committed_snapshot_on"))
        {
            response.Table([0], [server.HasSnapshots ? 1 : 0]);
        }
        else if (statement.Begins("SELECT CASE"))
        {
            response.Table([false], [statement.Has("walrus_inbox") && _isInTransaction]);
        }
        else if (statement.Begins("SELECT"))
        {
            response.Table([0]);
        }

        bool changesRow = statement.Begins("INSERT") || statement.Begins("UPDATE");
        response.StatementDone(_countsRows && !statement.Begins("SELECT") ? Convert.ToInt32(changesRow) : null);
    }
}
