using System.Net;
using Microsoft.AspNetCore.Connections;
using Walrus.Security;

namespace Walrus.Broker.Access;

/// <summary>
/// What a connection knows of its client: where it is, which user it has proved to be, and what was decided about it. For one request at a time.
/// </summary>
/// <param name="host">The client's address, as grants name it.</param>
/// <param name="isLocal">It is on this machine.</param>
/// <param name="isSecure">Other machines on the way cannot read along: TLS, or the connection does not leave this one.</param>
internal sealed class ClientSession(string host, bool isSecure, bool isLocal = false)
{
    private const int DecisionsMax = 1024;
    private const string NoAddress = "unknown";

    private readonly Dictionary<(Operation, ResourceKind, string), bool> _decisions = [];
    private AccessTable _table = AccessTable.Empty;
    private (Operation Operation, ResourceKind Resource, string? Name, bool IsAllowed) _last;
    private string? _user;
    private DateTimeOffset _ends = DateTimeOffset.MaxValue;
    private TimeProvider? _time;
    private long _uncounted;

    /// <summary>That of a connection, whose client has not logged in.</summary>
    public static ClientSession Of(ConnectionContext connection, bool hasTls)
    {
        IPAddress? address = (connection.RemoteEndPoint as IPEndPoint)?.Address;
        address = address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address;
        bool isLocal = address is not null && IPAddress.IsLoopback(address);
        return new ClientSession(address?.ToString() ?? NoAddress, hasTls || isLocal, isLocal);
    }

    /// <summary>The client's address.</summary>
    public string Host => host;

    /// <summary>True when a secret may be sent as it is.</summary>
    public bool IsSecure => isSecure;

    /// <summary>True when the client is on this machine.</summary>
    public bool IsLocal => isLocal;

    /// <summary>The user; null before a login, and when the token that it came with has ended.</summary>
    public string? User => _time is null || _time.GetUtcNow() < _ends ? _user : null;

    /// <summary>How long the login holds; null for as long as the connection.</summary>
    public TimeSpan? Rest => _time is null ? null : _ends - _time.GetUtcNow();

    /// <summary>The login that has begun and not ended.</summary>
    public ILoginExchange? Login { get; set; }

    /// <summary>How the client wants to log in.</summary>
    public string Mechanism { get; set; } = "";

    /// <summary>A Kafka client of the oldest kind: until it has logged in, its frames hold the bare messages of the mechanism.</summary>
    public bool SendsBareTokens { get; set; }

    /// <summary>Bytes that the client was sent and that no bound has counted yet. From any thread.</summary>
    public void WasSent(long bytes) => Interlocked.Add(ref _uncounted, bytes);

    /// <summary>Takes what <see cref="WasSent"/> has gathered.</summary>
    public long TakeSent() => Volatile.Read(ref _uncounted) == 0 ? 0 : Interlocked.Exchange(ref _uncounted, 0);

    /// <summary>The client has proved who it is, for good or until <paramref name="ends"/>.</summary>
    public void Enter(string user, DateTimeOffset? ends = null, TimeProvider? time = null)
    {
        _user = user;
        _ends = ends ?? DateTimeOffset.MaxValue;
        _time = ends is null ? null : time;
        Forget();
    }

    /// <summary>
    /// Whether the client may do that, by <paramref name="table"/>, which is the newest. What was decided before holds until the table changes; then nothing is
    /// allocated.
    /// </summary>
    public bool May(AccessTable table, Operation operation, ResourceKind resource, string name)
    {
        if (User is not { } user)
        {
            return table.Mode == AccessMode.Open;
        }

        if (!ReferenceEquals(table, _table))
        {
            Forget();
            _table = table;
        }

        // Most clients ask the same again, with the same text: that spares the hash of a name for each request.
        if (ReferenceEquals(name, _last.Name) && operation == _last.Operation && resource == _last.Resource)
        {
            return _last.IsAllowed;
        }

        if (!_decisions.TryGetValue((operation, resource, name), out bool isAllowed))
        {
            isAllowed = table.Rules.Allows(user, host, operation, resource, name);
            if (_decisions.Count < DecisionsMax)
            {
                _decisions.Add((operation, resource, name), isAllowed);
            }
        }

        _last = (operation, resource, name, isAllowed);
        return isAllowed;
    }

    /// <summary>Whether the client may know that something is there. From any thread: remembers nothing.</summary>
    public bool Sees(AccessTable table, ResourceKind resource, string name) =>
        User is { } user ? table.Rules.Allows(user, host, Operation.Describe, resource, name) : table.Mode == AccessMode.Open;

    /// <summary>Whether the client may do that to anything of the kind.</summary>
    public bool MayAny(AccessTable table, Operation operation, ResourceKind resource) =>
        User is { } user ? table.Rules.AllowsAny(user, host, operation, resource) : table.Mode == AccessMode.Open;

    private void Forget()
    {
        _decisions.Clear();
        _last = default;
    }
}
