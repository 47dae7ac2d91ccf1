using System.Net;
using Microsoft.AspNetCore.Connections;
using Walrus.Security;

namespace Walrus.Broker.Security;

/// <summary>A connection's client: its address, its login and its cached authorization decisions. Serves one request at a time.</summary>
/// <param name="host">The client's address, as grants name it.</param>
/// <param name="isLocal">The client connected over the loopback.</param>
/// <param name="isSecure">The connection uses TLS, the loopback or a trusted proxy.</param>
internal sealed class ClientSession(string host, bool isSecure, bool isLocal = false)
{
    private const int DecisionsMax = 1024;
    private const string NoAddress = "unknown";

    private readonly Dictionary<(Operation, ResourceKind, string), bool> _decisions = [];
    private AccessTable _table = AccessTable.Empty;
    private (Operation Operation, ResourceKind Resource, string? Name, bool IsAllowed) _last;
    private volatile Identity? _identity;

    /// <summary>Creates an anonymous session.</summary>
    public static ClientSession Of(ConnectionContext connection, bool hasTls) =>
        Of((connection.RemoteEndPoint as IPEndPoint)?.Address, hasTls);

    /// <summary>Creates an anonymous session.</summary>
    public static ClientSession Of(IPAddress? address, bool hasTls)
    {
        address = address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address;
        bool isLocal = address is not null && IPAddress.IsLoopback(address);
        return new ClientSession(address?.ToString() ?? NoAddress, hasTls || isLocal, isLocal);
    }

    public string Host => host;

    /// <summary>Whether a clear-text password is allowed, because the connection uses TLS, the loopback or a trusted proxy.</summary>
    public bool IsSecure => isSecure;

    /// <summary>True when the client is on this machine.</summary>
    public bool IsLocal => isLocal;

    /// <summary>
    /// The user of the most recent login, even if that login has expired (see <see cref="NeedsLogin"/>). Null for an anonymous client.
    /// </summary>
    public string? User => _identity?.User;

    /// <summary>The conditions under which the last login stays valid, such as its expiry time.</summary>
    public LoginTerms Terms => _identity?.Terms ?? default;

    /// <summary>The time until the login expires; null when it does not.</summary>
    public TimeSpan? Rest => _identity?.Rest;

    /// <summary>The token's groups that grants named at the last <see cref="NeedsLogin"/>. Only these travel to other nodes.</summary>
    public IReadOnlySet<string>? GrantedGroups => _identity?.GrantedGroups;

    /// <summary>Why the last login failed, if it used a token.</summary>
    public LoginFailure? TokenFailure { get; set; }

    /// <summary>The SASL exchange in progress.</summary>
    public SaslExchange? Login { get; set; }

    /// <summary>True after SaslHandshake v0: the client sends raw SASL tokens without Kafka headers until it is authenticated.</summary>
    public bool SendsBareTokens { get; set; }

    /// <summary>Records a successful login. <paramref name="time"/> is the clock for <see cref="LoginTerms.Expires"/>.</summary>
    public void Enter(string user, LoginTerms terms = default, TimeProvider? time = null)
    {
        _identity = new Identity(user, terms, time);
        Forget();
    }

    /// <summary>
    /// True for an anonymous client when logins are required. Also true if the login has expired or its user was deleted. Such a client
    /// never falls back to anonymous access, because in an open cluster that would give it more permissions. Thread-safe.
    /// </summary>
    public bool NeedsLogin(AccessTable table) => _identity is { } identity ? !identity.IsValid(table) : table.Mode == AccessMode.Required;

    /// <inheritdoc cref="LoginTerms.FindWrongKind"/>
    public string? FindWrongKind(AccessTable table) =>
        _identity is { } identity ? identity.Terms.FindWrongKind(table, identity.User) : null;

    /// <summary>Authorizes an operation. Decisions are cached until the table changes, and a cached one allocates nothing.</summary>
    public bool May(AccessTable table, Operation operation, ResourceKind resource, string name)
    {
        if (NeedsLogin(table))
        {
            return false;
        }

        if (User is not { } user)
        {
            return true;
        }

        if (!ReferenceEquals(table, _table))
        {
            Forget();
            _table = table;
        }

        // Fast path that avoids hashing the name: most requests need the same decision as the previous one, with the same string object.
        if (ReferenceEquals(name, _last.Name) && operation == _last.Operation && resource == _last.Resource)
        {
            return _last.IsAllowed;
        }

        if (!_decisions.TryGetValue((operation, resource, name), out bool isAllowed))
        {
            isAllowed = table.Rules.Allows(PrincipalOf(user), operation, resource, name);
            if (_decisions.Count < DecisionsMax && name.Length <= NameRules.CharsMax)
            {
                _decisions.Add((operation, resource, name), isAllowed);
            }
        }

        _last = (operation, resource, name, isAllowed);
        return isAllowed;
    }

    /// <summary>Whether the client may describe a resource. Thread-safe: bypasses the cache.</summary>
    public bool Sees(AccessTable table, ResourceKind resource, string name) =>
        !NeedsLogin(table) && (User is not { } user || table.Rules.Allows(PrincipalOf(user), Operation.Describe, resource, name));

    /// <summary>Whether the client may perform the operation on at least one resource of this type.</summary>
    public bool MayAny(AccessTable table, Operation operation, ResourceKind resource) =>
        !NeedsLogin(table) && (User is not { } user || table.Rules.AllowsAny(PrincipalOf(user), operation, resource));

    private Principal PrincipalOf(string user) => new(user, Terms.Subject, host, Terms.Groups);

    private void Forget()
    {
        _decisions.Clear();
        _last = default;
    }

    private sealed class Identity(string user, LoginTerms terms, TimeProvider? time)
    {
        private volatile AccessTable? _checked;
        private volatile bool _hasEnded;

        public string User => user;

        public LoginTerms Terms => terms;

        public IReadOnlySet<string>? GrantedGroups { get; private set; } = terms.Groups;

        public TimeSpan? Rest => terms.Expires is { } expires ? expires - time!.GetUtcNow() : null;

        public bool IsValid(AccessTable table)
        {
            if (!ReferenceEquals(table, _checked))
            {
                if (!terms.HoldIn(table, user))
                {
                    _hasEnded = true;
                }

                GrantedGroups = terms.Groups is null ? null : table.Rules.SelectGranted(terms.Groups);
                _checked = table;
            }

            return !_hasEnded && !(Rest <= TimeSpan.Zero);
        }
    }
}
