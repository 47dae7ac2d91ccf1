using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Where a reader begins in each partition.</summary>
public sealed class StartPosition
{
    private readonly LogPosition? _position;
    private readonly Dictionary<int, long> _offsets;

    private StartPosition(LogPosition? position, Dictionary<int, long> offsets) => (_position, _offsets) = (position, offsets);

    /// <summary>The oldest retained record.</summary>
    public static StartPosition Earliest { get; } = new(null, []);

    /// <summary>The end, so that only new records are read.</summary>
    public static StartPosition Latest { get; } = new(new(LogPositionKind.End), []);

    /// <summary>The first record whose timestamp is at least <paramref name="time"/>, or else the end.</summary>
    public static StartPosition FromTime(DateTimeOffset time) =>
        new(new(LogPositionKind.Time, Math.Max(0, time.ToUnixTimeMilliseconds())), []);

    /// <summary>Saved offsets. A partition without one begins at its oldest record.</summary>
    /// <param name="offsets">The next offset to read, by partition: the last record's offset plus one.</param>
    public static StartPosition FromOffsets(IReadOnlyDictionary<int, long> offsets)
    {
        ArgumentNullException.ThrowIfNull(offsets);
        return offsets.Any(static saved => saved.Key < 0 || saved.Value < 0)
            ? throw new ArgumentException("Partitions and offsets must not be negative.", nameof(offsets))
            : new(null, new(offsets));
    }

    internal async Task<Dictionary<int, long>> ResolveAsync(
        WalrusClient client, string topic, TopicState state, CancellationToken cancellationToken)
    {
        foreach ((int partition, long offset) in _offsets)
        {
            if (partition >= state.Partitions.Count || offset > state.Partitions[partition].EndOffset)
            {
                throw new ArgumentException(
                    $"Topic {topic} has no offset {offset} in partition {partition}. If it was recreated, discard the saved offsets.");
            }
        }

        return _position is { } position
            ? (await client.ListOffsetsAsync(topic, position, partitions: null, cancellationToken).ConfigureAwait(false))
                .ToDictionary(static found => found.Partition, static found => found.Offset)
            : new(_offsets);
    }
}
