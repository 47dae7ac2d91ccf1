namespace Walrus.Broker.Security;

/// <summary>
/// The client of the current request. Like a logging scope, it flows to the code that commits a change, which knows the old and new values
/// (docs/internals/decisions/0045-audit-where-changes-commit.md).
/// </summary>
internal sealed class AuditScope : IDisposable
{
    private const string Unconfirmed = " (the outcome is unknown)";

    private static readonly AsyncLocal<AuditScope?> Ambient = new();

    private readonly AuditLog _log;
    private readonly AuditScope? _outer = Current;

    public AuditScope(AuditLog log, string? user, string host) => (_log, User, Host, Ambient.Value) = (log, user, host, this);

    /// <summary>Null for the node's own work, and for requests that only read or write records.</summary>
    public static AuditScope? Current => Ambient.Value;

    public string? User { get; }

    public string Host { get; }

    /// <summary>Lists the values that differ, as in <c>retention.ms: 1000 -> 60</c>. Returns null if none does.</summary>
    public static string? Differences(IEnumerable<(string Name, string? Value)> before, IEnumerable<(string Name, string? Value)> after)
    {
        Dictionary<string, string?> old = before.ToDictionary(StringComparer.Ordinal);
        Dictionary<string, string?> now = after.ToDictionary(StringComparer.Ordinal);
        string[] changes =
        [
            .. from name in old.Keys.Union(now.Keys, StringComparer.Ordinal)
               where old.GetValueOrDefault(name) != now.GetValueOrDefault(name)
               select $"{name}: {old.GetValueOrDefault(name) ?? "none"} -> {now.GetValueOrDefault(name) ?? "none"}",
        ];
        return changes.Length == 0 ? null : string.Join(", ", changes);
    }

    /// <summary>Logs a change, such as "deleted topic orders". A change that has timed out may still take effect.</summary>
    public void Record(string what, bool isConfirmed = true) => _log.Changed(this, isConfirmed ? what : what + Unconfirmed);

    /// <summary>Like <see cref="Record"/>, for users, grants and secrets.</summary>
    public void RecordAccess(string what, bool isConfirmed) => _log.ChangedAccess(this, isConfirmed ? what : what + Unconfirmed);

    public void Dispose() => Ambient.Value = _outer;
}
