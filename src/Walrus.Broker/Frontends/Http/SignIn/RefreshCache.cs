namespace Walrus.Broker.Frontends.Http.SignIn;

/// <summary>
/// Gives all requests with the same cookie the result of one refresh. A provider may end the session if a refresh token is used twice.
/// A refresh outlasts the requests that stop waiting for it, and a later request gets its result.
/// </summary>
internal sealed class RefreshCache(TimeProvider time)
{
    /// <summary>How long after its start a refresh is waited for.</summary>
    internal static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    /// <summary>Replaces <see cref="WaitMax"/> once the provider has exceeded it, and until it responds in time again.</summary>
    internal static readonly TimeSpan SlowWaitMax = TimeSpan.FromMilliseconds(500);

    private const int EntriesMax = 256;

    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly OrderedDictionary<Key, Refresh> _entries = [];

    /// <summary>Expired entries whose response no request has received. Its refresh token may be the only valid one.</summary>
    private readonly OrderedDictionary<Key, Task<OAuthResponse>> _unreceived = [];
    private volatile bool _isProviderSlow;

    /// <summary>Returns the ticket with the refresh token of a response that its browser has missed, if there is one.</summary>
    public SignInTicket WithMissedTokens(SignInTicket ticket)
    {
        lock (_lock)
        {
            RemoveExpired();
            Task<OAuthResponse>? missed = _unreceived.GetValueOrDefault(Key.Of(ticket));
            return missed is { IsCompletedSuccessfully: true, Result: { Problem: null } response } ? ticket.WithTokensOf(response) : ticket;
        }
    }

    /// <summary>Returns the response to the ticket's refresh, or one with a problem if the provider is too slow.</summary>
    public async Task<OAuthResponse> GetAsync(SignInTicket ticket, Func<Task<OAuthResponse>> request)
    {
        Refresh refresh = GetOrStart(Key.Of(ticket), request);
        TimeSpan left = (_isProviderSlow ? SlowWaitMax : WaitMax) - time.GetElapsedTime(refresh.StartedAt);
        try
        {
            TimeSpan timeout = left > TimeSpan.Zero ? left : TimeSpan.Zero;
            OAuthResponse response = await refresh.Response.WaitAsync(timeout, time, CancellationToken.None);
            refresh.IsReceived = true;
            return response;
        }
        catch (TimeoutException)
        {
            _isProviderSlow = true;
            return new OAuthResponse(default, "its token endpoint has not responded yet");
        }
    }

    /// <summary>Removes the ticket's refresh, and waits for its response. Null unless one is in flight or has just ended.</summary>
    public async Task<OAuthResponse?> TakeAsync(SignInTicket ticket)
    {
        Refresh? refresh;
        lock (_lock)
        {
            if (!_entries.Remove(Key.Of(ticket), out refresh))
            {
                return null;
            }
        }

        return await refresh.Response;
    }

    private Refresh GetOrStart(Key key, Func<Task<OAuthResponse>> request)
    {
        lock (_lock)
        {
            RemoveExpired();
            if (!_entries.TryGetValue(key, out Refresh? refresh))
            {
                long now = time.GetTimestamp();
                refresh = new Refresh(now, Task.Run(() => RunAsync(key, request, now)));
                _entries.Add(key, refresh);
            }

            return refresh;
        }
    }

    private void RemoveExpired()
    {
        while (_entries.Count > 0)
        {
            (Key key, Refresh oldest) = _entries.GetAt(0);
            if (_entries.Count <= EntriesMax && time.GetElapsedTime(oldest.StartedAt) <= Lifetime)
            {
                break;
            }

            _entries.RemoveAt(0);
            if (!oldest.IsReceived)
            {
                _unreceived[key] = oldest.Response;
            }
        }

        while (_unreceived.Count > EntriesMax)
        {
            _unreceived.RemoveAt(0);
        }
    }

    private async Task<OAuthResponse> RunAsync(Key key, Func<Task<OAuthResponse>> request, long startedAt)
    {
        OAuthResponse response = await request();
        _isProviderSlow = time.GetElapsedTime(startedAt) >= WaitMax;

        // A rejection stays, because a slow one reaches only a later request. After any other problem, the next request tries again.
        if (response.Problem is not null && !response.RejectsGrant)
        {
            lock (_lock)
            {
                _ = _entries.Remove(key);
            }
        }

        return response;
    }

    private readonly record struct Key(string? RefreshToken, DateTimeOffset TokenEnds, string GroupsDigest)
    {
        public static Key Of(SignInTicket ticket) => new(ticket.RefreshToken, ticket.TokenEnds, ticket.GroupsDigest);

        /// <summary>Omits the secrets.</summary>
        public override string ToString() => nameof(Key);
    }

    private sealed record Refresh(long StartedAt, Task<OAuthResponse> Response)
    {
        public bool IsReceived { get; set; }
    }
}
