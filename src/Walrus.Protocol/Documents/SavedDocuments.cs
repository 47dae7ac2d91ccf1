namespace Walrus.Protocol;

/// <summary>The answer to SAVE, an extension: what a backup needs to know of a cluster beside entries and positions.</summary>
/// <param name="ClusterId">The cluster.</param>
/// <param name="Level">The level of the formats in force.</param>
/// <param name="Shares">How many parts the positions have; <c>SAVE share</c> gives one, from 0.</param>
/// <param name="Defaults">What topics follow that have no settings of their own.</param>
/// <param name="Topics">All but the platform's own, by name.</param>
/// <param name="Access">Users with their keys, grants, and which clients are served: ACCESS takes it back in an empty cluster.</param>
public sealed record SavedClusterDocument(
    string ClusterId, int Level, int Shares, OwnSettingsDocument Defaults, IReadOnlyList<SavedTopicDocument> Topics, AccessPatch Access);

/// <summary>A topic in the answer to SAVE.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Id">Its number in the cluster.</param>
/// <param name="Uuid">Its id among those of all clusters.</param>
/// <param name="Partitions">How many it has.</param>
/// <param name="Settings">What it has of its own; null follows the default.</param>
/// <param name="Kept">Settings that Kafka's clients gave it, a line <c>name=value</c> for each.</param>
public sealed record SavedTopicDocument(string Name, long Id, Guid Uuid, int Partitions, OwnSettingsDocument Settings, string Kept);

/// <summary>The answer to <c>SAVE share</c>: the consumers' positions. RESTORE accepts it.</summary>
/// <param name="Cursors">Cursors, the shared one of GET among them.</param>
/// <param name="Groups">Consumer groups, an item for each partition.</param>
/// <param name="KafkaGroups">Positions that Kafka's clients have committed.</param>
public sealed record PositionsDocument(IReadOnlyList<SavedCursorDocument> Cursors, IReadOnlyList<SavedGroupDocument> Groups, IReadOnlyList<SavedCommitDocument> KafkaGroups);

/// <summary>Where a cursor is.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Id">The topic's number; another topic may have had the name. RESTORE does not look at it.</param>
/// <param name="Partition">From 0.</param>
/// <param name="Cursor">The cursor's name.</param>
/// <param name="Position">The next offset that it hands out.</param>
public sealed record SavedCursorDocument(string Topic, long Id, int Partition, string Cursor, long Position);

/// <summary>Where a consumer group is in one partition.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Id">As in <see cref="SavedCursorDocument"/>.</param>
/// <param name="Partition">From 0.</param>
/// <param name="Group">The group's name.</param>
/// <param name="Position">Everything below is done with.</param>
/// <param name="Done">And these ranges above it: each as its first offset and the one behind its last, one after the other.</param>
public sealed record SavedGroupDocument(string Topic, long Id, int Partition, string Group, long Position, IReadOnlyList<long> Done);

/// <summary>A position that a Kafka client has committed.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Id">As in <see cref="SavedCursorDocument"/>.</param>
/// <param name="Partition">From 0.</param>
/// <param name="Group">The group's name.</param>
/// <param name="Position">The next offset that it reads.</param>
/// <param name="Metadata">The client's own text beside it.</param>
public sealed record SavedCommitDocument(string Topic, long Id, int Partition, string Group, long Position, string Metadata);

/// <summary>
/// The argument of RESTORE, an extension: makes a topic that goes on from another one, or puts consumers where they were. What is null is left alone.
/// </summary>
public sealed record RestorePatch
{
    /// <summary>A topic to be made.</summary>
    public RestoredTopicDocument? Topic { get; init; }

    /// <summary>Positions, none beyond the end of its partition.</summary>
    public PositionsDocument? Positions { get; init; }
}

/// <summary>A topic to be made; refused when there is one of that name. Or settings for one that is there.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Starts">The first offset of each partition; empty for a topic that is there, and only gets the settings.</param>
/// <param name="Settings">As <see cref="SavedTopicDocument.Settings"/>.</param>
/// <param name="Kept">As <see cref="SavedTopicDocument.Kept"/>.</param>
public sealed record RestoredTopicDocument(string Name, IReadOnlyList<long> Starts, OwnSettingsDocument Settings, string Kept);
