namespace Walrus.Protocol;

/// <summary>The JSON argument of an administrative command. See <see cref="AdminCommands"/>.</summary>
public closed record AdminRequest;

/// <summary><c>CREATE-TOPIC</c>: creates a topic, and fails if it exists.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Partitions">The partition count.</param>
/// <param name="Settings">The settings that override the cluster defaults.</param>
internal sealed record CreateTopicRequest(string Topic, int Partitions = 1, SettingsPatch? Settings = null) : AdminRequest;

/// <summary><c>CREATE-PARTITIONS</c>: raises a topic's partition count to <paramref name="Partitions"/>.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Partitions">The new total.</param>
internal sealed record PartitionCountRequest(string Topic, int Partitions) : AdminRequest;

/// <summary><c>LIST-OFFSETS</c>: resolves a position to an offset in each partition.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="To">The position.</param>
/// <param name="Partitions">The partitions, or null for all.</param>
internal sealed record TopicOffsetsRequest(string Topic, LogPosition To, IReadOnlyList<int>? Partitions = null) : AdminRequest;

/// <summary><c>LIST-GROUPS</c>: lists Kafka groups and native groups.</summary>
/// <param name="Topic">If set, only the groups that read this topic.</param>
internal sealed record GroupListRequest(string? Topic = null) : AdminRequest;

/// <summary><c>DESCRIBE-GROUP</c>: describes every group of this name.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Topic">If set, only the offsets in this topic.</param>
internal sealed record GroupDetailsRequest(string Group, string? Topic = null) : AdminRequest;

/// <summary><c>RESET-OFFSETS</c>: sets a group's offsets in one topic. Creates the group if needed.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Kind">The group's kind.</param>
/// <param name="Topic">The topic's name.</param>
/// <param name="To">The new position.</param>
/// <param name="Partitions">The partitions, or null for all.</param>
/// <param name="DryRun">Whether to return the new offsets without storing them.</param>
public sealed record ResetOffsetsRequest(
    string Group, GroupKind Kind, string Topic, LogPosition To, IReadOnlyList<int>? Partitions = null, bool DryRun = false) : AdminRequest;

/// <summary><c>DELETE-GROUP</c>: deletes a Kafka group that has no members.</summary>
/// <param name="Group">The group's name.</param>
internal sealed record DeleteGroupRequest(string Group) : AdminRequest;

/// <summary><c>DELETE-OFFSETS</c>: deletes a Kafka group's offsets in a topic that no member subscribes to.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Topic">The topic's name.</param>
/// <param name="Partitions">The partitions, or null for all.</param>
internal sealed record DeleteOffsetsRequest(string Group, string Topic, IReadOnlyList<int>? Partitions = null) : AdminRequest;

/// <summary><c>DELETE-RECORDS</c>: advances the log start offsets of a topic.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Before">The first record to keep.</param>
/// <param name="Partitions">The partitions, or null for all. An offset needs a list, unless the topic has one partition.</param>
/// <param name="DryRun">Whether to return the new log start offsets without deleting anything.</param>
internal sealed record RecordDeletionRequest(string Topic, LogPosition Before, IReadOnlyList<int>? Partitions = null, bool DryRun = false)
    : AdminRequest;

/// <summary>Requests compaction of a topic's current records, regardless of <c>min.cleanable.dirty.ratio</c>.</summary>
internal sealed record CompactTopicRequest(string Topic) : AdminRequest;

/// <summary><c>LIST-TRANSACTIONS</c>: describes the transactional IDs that have an unfinished transaction.</summary>
/// <param name="TransactionalId">If set, only this ID, in any state.</param>
/// <param name="All">Whether to include the IDs without an unfinished transaction.</param>
internal sealed record TransactionListRequest(string? TransactionalId = null, bool All = false) : AdminRequest;

/// <summary><c>WHOAMI</c>: returns the client's user and groups, and how to sign in. Needs no login.</summary>
internal sealed record IdentityRequest : AdminRequest;

/// <summary><c>ROTATE-SECRET</c>: replaces the secret with which nodes authenticate each other.</summary>
internal sealed record RotateSecretRequest : AdminRequest;

/// <summary><c>ABORT-TRANSACTION</c>: aborts an open transaction and fences its producer.</summary>
/// <param name="TransactionalId">The producer's <c>transactional.id</c>.</param>
internal sealed record AbortTransactionRequest(string TransactionalId) : AdminRequest;
