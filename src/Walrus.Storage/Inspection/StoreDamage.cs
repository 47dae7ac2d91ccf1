namespace Walrus.Storage;

/// <summary>Describes corrupt or missing data.</summary>
/// <param name="Path">The file or directory.</param>
/// <param name="Position">The first invalid byte, or 0 for a whole file or a missing range.</param>
/// <param name="Reason">A description of the problem.</param>
internal sealed record StoreDamage(string Path, long Position, string Reason)
{
    /// <summary>The affected topic, if known.</summary>
    public TopicName? Topic { get; init; }

    /// <summary>The zero-based number of the affected partition, if known.</summary>
    public int? Partition { get; init; }

    /// <summary>The first affected offset, if known.</summary>
    public Offset? Offset { get; init; }

    /// <summary>Formats the location, topic and reason on one line.</summary>
    public override string ToString()
    {
        string whose = (Topic, Offset) switch
        {
            ({ } topic, { } offset) => $" (topic {topic}, partition {Partition}, offset {offset})",
            ({ } topic, null) => $" (topic {topic}, partition {Partition})",
            _ => string.Empty,
        };
        return $"{Path} at byte {Position}{whose}: {Reason}";
    }
}
