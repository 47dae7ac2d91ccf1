using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>The response to ACCESS: the access mode, the users and the grants (ACLs).</summary>
/// <param name="Mode"><c>open</c> admits anonymous clients. <c>required</c> makes clients log in.</param>
/// <param name="Users">The users, sorted by name.</param>
/// <param name="Grants">The ACL entries, sorted by resource.</param>
internal sealed record AccessDocument(string Mode, IReadOnlyList<UserDocument> Users, IReadOnlyList<GrantDocument> Grants);

/// <summary>A user in the response to ACCESS.</summary>
/// <param name="Name">The name.</param>
/// <param name="IsAdministrator">Whether the user may perform every operation.</param>
/// <param name="Mechanisms">The user's SCRAM mechanisms. Empty if the user logs in only with a certificate or token.</param>
/// <param name="SentBytesMax">The send quota in bytes per second per node; null if unlimited.</param>
/// <param name="ReceivedBytesMax">The receive quota in bytes per second per node; null if unlimited.</param>
internal sealed record UserDocument(
    string Name, bool IsAdministrator, IReadOnlyList<string> Mechanisms, long? SentBytesMax, long? ReceivedBytesMax)
{
    /// <summary><c>certificate</c> or <c>token</c> if that kind can have the user's name, and otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LoginBy { get; init; }

    /// <summary>Whether the responding node rejects tokens with the user's name, because the user has a password.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool RejectsTokens { get; init; }
}

/// <summary>An ACL entry. Operations and resource types use Kafka's names in lower case.</summary>
/// <param name="User">The user name, <c>*</c> for every user, or <c>Group:NAME</c> for a group of a token.</param>
/// <param name="Operation"><c>read</c>, <c>write</c>, <c>alter-configs</c> and so on; <c>all</c> for everything.</param>
/// <param name="Resource"><c>topic</c>, <c>group</c>, <c>cluster</c> or <c>transactional-id</c>.</param>
/// <param name="Name">The resource name or prefix; <c>*</c> for all.</param>
/// <param name="IsPrefix">Whether the name is a prefix.</param>
/// <param name="Host">The client's address, or <c>*</c>.</param>
/// <param name="IsDenied">Whether this is a deny rule, which overrides every allow.</param>
internal sealed record GrantDocument(
    string User, string Operation, string Resource, string Name, bool IsPrefix = false, string Host = "*", bool IsDenied = false)
{
    /// <summary>Begins <see cref="User"/> in a grant for a group.</summary>
    public const string GroupPrefix = "Group:";

    /// <summary>True if <see cref="User"/> is a user's name although it begins with <see cref="GroupPrefix"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUser { get; init; }

    /// <summary>Whether the grant is for a group.</summary>
    [JsonIgnore]
    public bool IsGroup => !IsUser && User?.StartsWith(GroupPrefix, StringComparison.Ordinal) == true;

    /// <summary>Returns the same grant for a user, whatever its name begins with.</summary>
    public GrantDocument ForUser(string name) => this with { User = name, IsUser = name.StartsWith(GroupPrefix, StringComparison.Ordinal) };
}

/// <summary>
/// The argument of an ACCESS request that changes users or grants. It is applied atomically, and omitted fields change nothing.
/// </summary>
internal sealed record AccessPatch
{
    /// <summary>The new access mode: <c>open</c> admits anonymous clients, and <c>required</c> makes clients log in.</summary>
    public string? Mode { get; init; }

    /// <summary>Users to create or update.</summary>
    public IReadOnlyList<UserPatch>? Users { get; init; }

    /// <summary>Users to delete, together with the grants that allow them access. An unknown name is an error.</summary>
    public IReadOnlyList<string>? DropUsers { get; init; }

    /// <summary>Like <see cref="DropUsers"/>, but an unknown name is not an error. A backup lists its deleted users here.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? RevokedUsers { get; init; }

    /// <summary>Grants to add.</summary>
    public IReadOnlyList<GrantDocument>? Grants { get; init; }

    /// <summary>Grants to remove.</summary>
    public IReadOnlyList<GrantDocument>? DropGrants { get; init; }
}

/// <summary>A user to create or update.</summary>
/// <param name="Name">The name.</param>
internal sealed record UserPatch(string Name)
{
    /// <summary>
    /// True creates the user and fails if it exists. False updates the user and fails if it does not exist. Null creates or updates.
    /// </summary>
    public bool? IsNew { get; init; }

    /// <summary>Whether the user is an administrator. Null keeps the current role.</summary>
    public bool? IsAdministrator { get; init; }

    /// <summary>
    /// Whether a <c>certificate</c> or a <c>token</c> can have the user's name, or only its <c>password</c> logs in. Null keeps the current
    /// choice.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LoginBy { get; init; }

    /// <summary>The SCRAM credentials for each mechanism. Null keeps the current credentials.</summary>
    public IReadOnlyList<CredentialDocument>? Credentials { get; init; }

    /// <summary>The user's send quota in bytes per second per node. 0 is unlimited, and null keeps the current quota.</summary>
    public long? SentBytesMax { get; init; }

    /// <summary>The user's receive quota in bytes per second per node. 0 is unlimited, and null keeps the current quota.</summary>
    public long? ReceivedBytesMax { get; init; }
}

/// <summary>A SCRAM credential (RFC 5802). Byte fields are base64 in JSON.</summary>
/// <param name="Mechanism"><c>SCRAM-SHA-256</c> or <c>SCRAM-SHA-512</c>.</param>
/// <param name="Iterations">Rounds of PBKDF2.</param>
/// <param name="Salt">Random bytes.</param>
/// <param name="StoredKey">The key with which the server verifies the client's proof.</param>
/// <param name="ServerKey">The key with which the server authenticates itself to the client.</param>
internal sealed record CredentialDocument(string Mechanism, int Iterations, byte[] Salt, byte[] StoredKey, byte[] ServerKey);
