namespace Walrus.Broker.Frontends.Http.SignIn;

/// <summary>
/// Gives all requests with the same cookie the result of one refresh. A provider may end the session if a refresh token is used twice.
/// </summary>
internal sealed class RefreshCache(TimeProvider time)
{
    private const int EntriesMax = 256;

    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly OrderedDictionary<(string?, DateTimeOffset, string), (long StartedAt, Task<OAuthResponse> Response)> _entries = [];

    public Task<OAuthResponse> GetOrStartAsync(SignInTicket ticket, Func<Task<OAuthResponse>> refresh)
    {
        (string?, DateTimeOffset, string) key = (ticket.RefreshToken, ticket.TokenEnds, ticket.GroupsDigest);
        lock (_lock)
        {
            while (_entries.Count > EntriesMax || (_entries.Count > 0 && time.GetElapsedTime(_entries.GetAt(0).Value.StartedAt) > Lifetime))
            {
                _entries.RemoveAt(0);
            }

            if (!_entries.TryGetValue(key, out (long, Task<OAuthResponse> Response) entry))
            {
                _entries.Add(key, entry = (time.GetTimestamp(), Task.Run(RunAsync)));
            }

            return entry.Response;
        }

        async Task<OAuthResponse> RunAsync()
        {
            OAuthResponse response = await refresh();
            if (response.Problem is not null)
            {
                lock (_lock)
                {
                    _ = _entries.Remove(key);
                }
            }

            return response;
        }
    }
}
