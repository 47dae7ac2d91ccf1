using Walrus.Security;

namespace Walrus.Broker.Frontends.Kafka.Fetching;

/// <summary>Keeps a connection's <see cref="FetchSession"/> between its requests. Thread-safe.</summary>
internal sealed class FetchSessionHolder
{
    /// <summary>An unused session is closed after this time. A consumer that moves to another node often keeps its connection.</summary>
    private static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private FetchSession? _session;
    private ITimer? _expiry;
    private long _lastUsedAt;
    private (AccessTable? Table, string? User, string? Subject, IReadOnlySet<string>? Groups) _authorizedBy;

    /// <summary>Outlives the sessions, because a consumer closes its session when all its partitions are redirected.</summary>
    public RecentRedirects Redirects { get; } = new();

    /// <summary>Transfers the session, if any, to a request.</summary>
    public FetchSession? Take()
    {
        lock (_gate)
        {
            (FetchSession? session, _session) = (_session, null);
            return session;
        }
    }

    public void Keep(FetchSession session, TimeProvider time)
    {
        lock (_gate)
        {
            (_session, _lastUsedAt) = (session, time.GetTimestamp());
            _expiry ??= time.CreateTimer(_ => Expire(time), null, IdleMax, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>
    /// Closes the session if the grants or the login have changed. This forces the client to send a full Fetch, whose topics are authorized
    /// again. An incremental Fetch cannot be authorized, because it does not list all the topics that it reads.
    /// </summary>
    public void CloseUnlessAuthorizedBy(AccessTable table, string? user, LoginTerms terms)
    {
        if (!ReferenceEquals(_authorizedBy.Table, table) || (_authorizedBy.User, _authorizedBy.Subject) != (user, terms.Subject)
            || !HasSameGroups())
        {
            Close();
        }

        _authorizedBy = (table, user, terms.Subject, terms.Groups);

        bool HasSameGroups() => ReferenceEquals(_authorizedBy.Groups, terms.Groups)
            || (terms.Groups is not null && _authorizedBy.Groups?.SetEquals(terms.Groups) == true);
    }

    /// <summary>Closes the session. The next incremental Fetch gets FETCH_SESSION_ID_NOT_FOUND.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _expiry?.Dispose();
            _session?.Dispose();
            (_expiry, _session) = (null, null);
        }
    }

    private void Expire(TimeProvider time)
    {
        lock (_gate)
        {
            TimeSpan left = IdleMax - time.GetElapsedTime(_lastUsedAt);
            if (left > TimeSpan.Zero)
            {
                _ = _expiry?.Change(left, Timeout.InfiniteTimeSpan);
            }
            else
            {
                Close();
            }
        }
    }
}
