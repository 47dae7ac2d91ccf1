using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;

namespace Walrus.Security;

/// <summary>
/// Evaluates grants with Kafka's ACL semantics. Administrators may do everything, a deny overrides any allow, and the default is to deny.
/// Read, Write, Delete and Alter imply Describe, and AlterConfigs implies DescribeConfigs. Immutable.
/// </summary>
public sealed class AccessRules
{
    private readonly AccessTable _table;
    private readonly Dictionary<(ResourceKind, string), Grant[]> _literal;
    private readonly Dictionary<(ResourceKind, string), Grant[]> _prefixed;
    private readonly int[] _prefixLengths;
    private readonly Dictionary<string, string?> _subjects;
    private readonly Dictionary<string, HostPattern> _hosts;
    private readonly HashSet<string> _groups;
    private readonly HashSet<string> _allowed;
    private readonly ConditionalWeakTable<IReadOnlySet<string>, HashSet<string>> _granted = [];

    internal AccessRules(AccessTable table)
    {
        _table = table;
        _literal = table.Grants.Where(grant => grant.Pattern == NamePattern.Literal)
            .GroupBy(grant => (grant.Resource, grant.Name))
            .ToDictionary(group => group.Key, group => group.ToArray());
        _prefixed = table.Grants.Where(grant => grant.Pattern == NamePattern.Prefix)
            .GroupBy(grant => (grant.Resource, grant.Name))
            .ToDictionary(group => group.Key, group => group.ToArray());
        _prefixLengths = [.. _prefixed.Keys.Select(key => key.Item2.Length).Distinct().Order()];

        // A certificate subject or an IPv6 address can be written in several ways. Grants keep the text as entered, so map each text to its
        // canonical form for comparisons.
        _subjects = table.Grants.Select(static grant => grant.User).Distinct(StringComparer.Ordinal)
            .ToDictionary(static user => user, SubjectName.Normalize, StringComparer.Ordinal);
        _hosts = table.Grants.Select(static grant => grant.Host).Distinct(StringComparer.Ordinal)
            .ToDictionary(static host => host, HostPattern.Parse, StringComparer.Ordinal);

        _allowed = [.. table.Grants.Where(static grant => grant is { IsGroup: false, IsDenied: false } && grant.User != Grant.Any)
            .SelectMany(grant => new[] { grant.User, _subjects[grant.User] ?? grant.User })];
        _groups = [.. table.Grants.Where(static grant => grant.IsGroup).Select(static grant => grant.User)];
        HasGroupDeny = table.Grants.Any(static grant => grant is { IsGroup: true, IsDenied: true });
        string names = string.Join('\n', _groups.Order(StringComparer.Ordinal));
        GroupsDigest = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes($"{HasGroupDeny}\n{names}")));
    }

    /// <summary>Whether any deny grant names a group.</summary>
    public bool HasGroupDeny { get; }

    /// <summary>Changes whenever <see cref="HasGroupDeny"/> or a result of <see cref="SelectGranted"/> can change.</summary>
    public string GroupsDigest { get; }

    /// <summary>
    /// Returns those groups that a grant names, or null if there are none. The others affect no decision. Callers with the same instance of
    /// <paramref name="groups"/> share the result, so that set must not change.
    /// </summary>
    public IReadOnlySet<string>? SelectGranted(IReadOnlySet<string>? groups)
    {
        if (groups is null)
        {
            return null;
        }

        HashSet<string> granted =
            _granted.GetOrAdd(groups, static (all, named) => all.Where(named.Contains).ToHashSet(StringComparer.Ordinal), _groups);
        return granted.Count > 0 ? granted : null;
    }

    /// <summary>Whether an allow grant names this user or certificate subject. A grant to all users names nobody.</summary>
    internal bool IsGranted(string name) => _allowed.Contains(name);

    /// <summary>Whether the user, connecting from <paramref name="host"/>, may perform the operation on the named resource.</summary>
    public bool Allows(string user, string host, Operation operation, ResourceKind resource, string name) =>
        Allows(user, subject: null, host, operation, resource, name);

    /// <summary>
    /// Whether the user may perform the operation on the named resource. Grants for the <paramref name="subject"/> of the client's
    /// certificate also apply.
    /// </summary>
    public bool Allows(string user, string? subject, string host, Operation operation, ResourceKind resource, string name) =>
        Allows(new Principal(user, subject, host), operation, resource, name);

    /// <summary>Whether the client may perform the operation on the named resource. A deny for its user or any group wins.</summary>
    public bool Allows(Principal client, Operation operation, ResourceKind resource, string name)
    {
        if (_table.Users.GetValueOrDefault(client.User) is { IsAdministrator: true })
        {
            return true;
        }

        bool isAllowed = false;
        foreach (Grant grant in About(resource, name))
        {
            if (!Names(grant, client) || !_hosts[grant.Host].Matches(client.Host))
            {
                continue;
            }

            if (grant.IsDenied && (grant.Operation == operation || grant.Operation == Operation.All))
            {
                return false;
            }

            isAllowed |= !grant.IsDenied && Includes(grant.Operation, operation);
        }

        return isAllowed;
    }

    /// <summary>Whether the user may perform the operation on at least one resource of this type.</summary>
    public bool AllowsAny(string user, string host, Operation operation, ResourceKind resource) =>
        AllowsAny(user, subject: null, host, operation, resource);

    /// <summary>
    /// Whether the user may perform the operation on at least one resource of this type. Grants for the <paramref name="subject"/> of the
    /// client's certificate also apply.
    /// </summary>
    public bool AllowsAny(string user, string? subject, string host, Operation operation, ResourceKind resource) =>
        AllowsAny(new Principal(user, subject, host), operation, resource);

    /// <summary>Whether the client may perform the operation on at least one resource of this type.</summary>
    public bool AllowsAny(Principal client, Operation operation, ResourceKind resource) =>
        _table.Users.GetValueOrDefault(client.User) is { IsAdministrator: true }
        || _table.Grants.Any(grant => grant.Resource == resource && !grant.IsDenied && Includes(grant.Operation, operation)
            && Names(grant, client) && Allows(client, operation, resource, ExampleOf(grant)));

    /// <summary>Returns a name that the grant matches. For a prefix, no literal deny can have that name.</summary>
    private static string ExampleOf(Grant grant) =>
        grant.Pattern == NamePattern.Prefix ? grant.Name + '\0' : grant.Name == Grant.Any ? "" : grant.Name;

    /// <summary>
    /// Whether a grant applies to this user or certificate subject. An allow grant must match the whole subject. A deny grant matches if
    /// the subject has all attributes that the grant lists, so that omitting an attribute does not disable the grant.
    /// </summary>
    private bool Names(in Grant grant, in Principal client) => grant.IsGroup
        ? client.Groups?.Contains(grant.User) == true
        : (grant.User == client.User && (grant.IsDenied || client.Subject is not null || !IsCertificateOnly(grant.User)))
            || grant.User == Grant.Any
            || (client.Subject is { } subject && _subjects[grant.User] is { } named
                && (named == subject || (grant.IsDenied && SubjectName.Contains(subject, named))));

    /// <summary>Whether a grant's user is a subject, and its common name is a user who is limited to certificates.</summary>
    private bool IsCertificateOnly(string granted) => _subjects[granted] is { } subject
        && SubjectName.CommonNamesOf(subject).Any(name => _table.Users.GetValueOrDefault(name)?.LoginBy == LoginBy.Certificate);

    /// <summary>Returns the grants whose resource name or prefix matches.</summary>
    public IEnumerable<Grant> About(ResourceKind resource, string name) =>
        _prefixLengths.Where(length => length <= name.Length)
            .SelectMany(length => _prefixed.GetValueOrDefault((resource, name[..length]), []))
            .Concat(_literal.GetValueOrDefault((resource, name), []))
            .Concat(name == Grant.Any ? [] : _literal.GetValueOrDefault((resource, Grant.Any), []));

    private static bool Includes(Operation granted, Operation asked) => granted == asked || granted == Operation.All || asked switch
    {
        Operation.Describe => granted is Operation.Read or Operation.Write or Operation.Delete or Operation.Alter,
        Operation.DescribeConfigs => granted == Operation.AlterConfigs,
        _ => false,
    };
}
