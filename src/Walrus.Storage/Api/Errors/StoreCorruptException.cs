namespace Walrus.Storage;

/// <summary>
/// Acknowledged data is corrupt. The engine fails the open or read and leaves the files unchanged. In a cluster, the replica is repaired
/// from its peers.
/// </summary>
public sealed class StoreCorruptException : StorageException
{
    /// <summary>Creates the exception for corruption at byte <paramref name="position"/> of <paramref name="path"/>.</summary>
    public StoreCorruptException(string path, long position, string reason, TopicName? topic = null, Offset? offset = null)
        : base(Describe(path, position, reason, topic, offset))
    {
        Path = path;
        Position = position;
        Reason = reason;
        Topic = topic;
        Offset = offset;
    }

    /// <summary>For a batch that was read with a valid checksum. Its file is no longer known when its records are parsed.</summary>
    internal StoreCorruptException(Offset batch)
        : base($"The batch at offset {batch} has malformed records. List the corruption with `walrus-cli inspect DIR --verify`, "
            + "and salvage valid data with `walrus-cli repair DIR --to NEW`.")
    {
        Path = string.Empty;
        Reason = "the batch has malformed records";
        Offset = batch;
    }

    /// <summary>The corrupt file. Empty if it is unknown.</summary>
    public string Path { get; }

    /// <summary>The byte position of the corruption.</summary>
    public long Position { get; }

    /// <summary>The affected topic, if known.</summary>
    public TopicName? Topic { get; }

    /// <summary>The first offset that may be affected, when known.</summary>
    public Offset? Offset { get; }

    /// <summary>The problem description, without the file, position and topic.</summary>
    internal string Reason { get; }

    /// <summary>Set by a failed read: the first offset after the corrupt batches.</summary>
    public Offset? Next { get; internal init; }

    /// <summary>
    /// Returns a copy of this exception with the topic name and offset added. The code that reads data files has neither.
    /// </summary>
    internal StoreCorruptException Of(TopicName topic, Offset offset, Offset? next = null) =>
        new(Path, Position, Reason, topic, Offset ?? offset) { Next = next };

    private static string Describe(string path, long position, string reason, TopicName? topic, Offset? offset)
    {
        string whose = (topic, offset) switch
        {
            ({ } t, { } o) => $" (topic {t}, offset {o})",
            ({ } t, null) => $" (topic {t})",
            _ => string.Empty,
        };
        string store = StoreOf(path);
        return $"'{path}' is corrupt at byte {position}{whose}: {reason}. Nothing was changed. Restore the file from a backup, "
            + $"or list the corruption with "
            + $"`walrus-cli inspect {store}` and salvage valid data with `walrus-cli repair {store} --to NEW`. "
            + $"To rebuild a cluster node from its peers, "
            + "move the data directory away and start the node with --join and the same --node-id.";
    }

    /// <summary>Returns the store directory that contains a corrupt file, for the commands that the error message suggests.</summary>
    private static string StoreOf(string path)
    {
        string? folder = System.IO.Path.GetDirectoryName(path);
        return System.IO.Path.GetFileName(folder) is "journal" or "packs" ? System.IO.Path.GetDirectoryName(folder) ?? path : path;
    }
}
