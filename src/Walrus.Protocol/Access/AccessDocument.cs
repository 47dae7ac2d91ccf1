using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>The answer to ACCESS, an extension: which clients are served, and what each may do.</summary>
/// <param name="Mode"><c>open</c>, or <c>required</c>: only clients that log in are served.</param>
/// <param name="Users">By name.</param>
/// <param name="Grants">By what they are about.</param>
public sealed record AccessDocument(string Mode, IReadOnlyList<UserDocument> Users, IReadOnlyList<GrantDocument> Grants);

/// <summary>A user in the answer to ACCESS.</summary>
/// <param name="Name">The name.</param>
/// <param name="IsAdministrator">It may do everything.</param>
/// <param name="Mechanisms">The ways in which it can log in with its password; none for a user of certificates or tokens.</param>
/// <param name="SentBytesMax">Bytes a second that its connections to a node may send; null for no bound.</param>
/// <param name="ReceivedBytesMax">Bytes a second that they may be sent; null for no bound.</param>
public sealed record UserDocument(string Name, bool IsAdministrator, IReadOnlyList<string> Mechanisms, long? SentBytesMax, long? ReceivedBytesMax);

/// <summary>One rule: a user may do something, or may not. The words are Kafka's, in lower case.</summary>
/// <param name="User">The name, or <c>*</c> for every user.</param>
/// <param name="Operation"><c>read</c>, <c>write</c>, <c>alter-configs</c> and so on; <c>all</c> for everything.</param>
/// <param name="Resource"><c>topic</c>, <c>group</c>, <c>cluster</c> or <c>transactional-id</c>.</param>
/// <param name="Name">Its name, or the beginning of it; <c>*</c> for all.</param>
/// <param name="IsPrefix">The name is only the beginning.</param>
/// <param name="Host">The client's address, or <c>*</c>.</param>
/// <param name="IsDenied">It may not: that wins over every grant that allows it.</param>
public sealed record GrantDocument(string User, string Operation, string Resource, string Name, bool IsPrefix = false, string Host = "*", bool IsDenied = false);

/// <summary>The argument of an ACCESS that changes something; applied atomically. Omitted fields stay unchanged.</summary>
public sealed record AccessPatch
{
    /// <summary><c>open</c> or <c>required</c>.</summary>
    public string? Mode { get; init; }

    /// <summary>Users that are made or changed.</summary>
    public IReadOnlyList<UserPatch>? Users { get; init; }

    /// <summary>Users to delete, with their allow grants. An unknown name is an error.</summary>
    public IReadOnlyList<string>? DropUsers { get; init; }

    /// <summary>Like <see cref="DropUsers"/>, but the names need not be known. A backup lists its deleted users here.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? RevokedUsers { get; init; }

    /// <summary>Grants that hold from now on.</summary>
    public IReadOnlyList<GrantDocument>? Grants { get; init; }

    /// <summary>Grants that hold no longer.</summary>
    public IReadOnlyList<GrantDocument>? DropGrants { get; init; }
}

/// <summary>A user that is made or changed.</summary>
/// <param name="Name">The name.</param>
public sealed record UserPatch(string Name)
{
    /// <summary>True creates it and fails when the name exists; false changes it and fails when it does not; null does either.</summary>
    public bool? IsNew { get; init; }

    /// <summary>Whether it may do everything; null leaves that.</summary>
    public bool? IsAdministrator { get; init; }

    /// <summary>What is stored of its password, for each mechanism; null leaves that. No password is ever sent.</summary>
    public IReadOnlyList<CredentialDocument>? Credentials { get; init; }

    /// <summary>Bytes a second that its connections to a node may send; 0 for no bound, null leaves it.</summary>
    public long? SentBytesMax { get; init; }

    /// <summary>Bytes a second that they may be sent; 0 for no bound, null leaves it.</summary>
    public long? ReceivedBytesMax { get; init; }
}

/// <summary>What is stored of a password: RFC 5802's names, the bytes in base64.</summary>
/// <param name="Mechanism"><c>SCRAM-SHA-256</c> or <c>SCRAM-SHA-512</c>.</param>
/// <param name="Iterations">Rounds of PBKDF2.</param>
/// <param name="Salt">Random bytes.</param>
/// <param name="StoredKey">What a client's proof is checked with.</param>
/// <param name="ServerKey">What the server proves itself with.</param>
public sealed record CredentialDocument(string Mechanism, int Iterations, byte[] Salt, byte[] StoredKey, byte[] ServerKey);
