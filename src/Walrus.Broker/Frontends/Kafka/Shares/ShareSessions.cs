using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Shares;

/// <summary>Identifies a share session. It includes the user, so that no other user can use or replace a member's session.</summary>
internal readonly record struct ShareSessionKey(string? User, string Group, string MemberId);

/// <summary>The share sessions of a node. As in Kafka, any connection can use a session. Thread-safe.</summary>
internal sealed class ShareSessions
{
    private readonly Lock _gate = new();
    private readonly Dictionary<ShareSessionKey, ShareSession> _sessions = [];

    /// <summary>Adds a session, which ends with the connection that opened it. Closes the member's previous session.</summary>
    public Task OpenAsync(ShareSession session, OpenedShareSessions connection)
    {
        ShareSession? previous;
        lock (_gate)
        {
            previous = _sessions.GetValueOrDefault(session.Key);
            _sessions[session.Key] = session;
        }

        connection.Add(this, session);
        return previous?.CloseAsync() ?? Task.CompletedTask;
    }

    /// <summary>Returns the member's session and advances its epoch, or returns the error for the request.</summary>
    public (ShareSession? Session, KafkaError Error) Continue(ShareSessionKey key, int epoch)
    {
        lock (_gate)
        {
            return !_sessions.TryGetValue(key, out ShareSession? session) ? (null, KafkaError.ShareSessionNotFound)
                : epoch == ShareFetchRequest.CloseEpoch || session.TryAdvance(epoch) ? (session, KafkaError.None)
                : (null, KafkaError.InvalidShareSessionEpoch);
        }
    }

    /// <summary>Closes a session, and releases its records.</summary>
    public Task CloseAsync(ShareSession session)
    {
        lock (_gate)
        {
            if (_sessions.GetValueOrDefault(session.Key) == session)
            {
                _ = _sessions.Remove(session.Key);
            }
        }

        return session.CloseAsync();
    }
}

/// <summary>The share sessions that one connection has opened. A connection runs one share request at a time.</summary>
internal sealed class OpenedShareSessions
{
    private readonly List<(ShareSessions Node, ShareSession Session)> _opened = [];

    public void Add(ShareSessions node, ShareSession session)
    {
        _ = _opened.RemoveAll(static one => one.Session.Closing.IsCancellationRequested);
        _opened.Add((node, session));
    }

    public Task CloseAsync() => Task.WhenAll(_opened.Select(static one => one.Node.CloseAsync(one.Session)));
}
