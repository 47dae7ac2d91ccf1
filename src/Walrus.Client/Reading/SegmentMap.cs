using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>A segment number, starting at 1, and an index in that segment, starting at 0.</summary>
internal readonly record struct SegmentPosition(int Segment, long Index);

/// <summary>Converts between offsets and segment positions, using one partition of a STATE response.</summary>
internal sealed class SegmentMap
{
    private readonly IReadOnlyDictionary<int, long> _sealedCounts;
    private readonly long _openBase;
    private readonly long? _endOffset;

    private SegmentMap(int currentSegment, long openBase, IReadOnlyDictionary<int, long> sealedCounts, long startOffset, long? endOffset)
    {
        CurrentSegment = currentSegment;
        _openBase = openBase;
        _sealedCounts = sealedCounts;
        StartOffset = startOffset;
        _endOffset = endOffset;
    }

    /// <summary>The number of the open segment.</summary>
    public int CurrentSegment { get; }

    /// <summary>The first offset that can be read.</summary>
    public long StartOffset { get; }

    /// <inheritdoc cref="PartitionState.CompactedEnd"/>
    public long? CompactedEnd { get; private init; }

    /// <summary>Creates the map for one partition of a topic's state.</summary>
    /// <exception cref="ServerErrorException">The topic has no such partition.</exception>
    public static SegmentMap Of(TopicName topic, TopicState state, int partition)
    {
        if (state.Partitions.Count == 0)
        {
            throw new BrokerTooOldException(); // Only the original Walrus lists no partitions.
        }

        if (partition >= state.Partitions.Count)
        {
            throw new ServerErrorException(ErrorTexts.UnknownPartition(topic, partition));
        }

        PartitionState found = state.Partitions[partition];
        return new SegmentMap(found.CurrentSegment, found.LastSealedEntryOffset, found.SealedSegments, found.StartOffset, found.ReadableEnd)
        {
            CompactedEnd = found.CompactedEnd,
        };
    }

    /// <summary>Returns the number of entries in a sealed segment, or null if the segment is open or unknown.</summary>
    public long? CountOf(int segment) => _sealedCounts.TryGetValue(segment, out long count) ? count : null;

    /// <summary>Resolves the start position of a read.</summary>
    /// <exception cref="OffsetOutOfRangeException">The offset is below the log start offset.</exception>
    /// <exception cref="ServerErrorException">The end offset is temporarily unknown.</exception>
    public SegmentPosition Resolve(ReadFrom from) => from.Kind switch
    {
        ReadFromKind.SegmentIndex => new SegmentPosition(from.Segment.Value, from.Number),
        ReadFromKind.Offset => AtOffset(from.Number),
        ReadFromKind.End => AtOffset(_endOffset ?? throw new ServerErrorException(ErrorTexts.EndUnavailable)),
        _ => AtOffset(StartOffset),
    };

    /// <summary>Whether the position is the log end. False if the end is unknown.</summary>
    public bool IsEnd(SegmentPosition position) => position.Segment == CurrentSegment && _openBase + position.Index == _endOffset;

    /// <summary>If the position is at or past the end of a sealed segment, returns the corresponding position in a later segment.</summary>
    /// <param name="position">The position.</param>
    /// <param name="isReached">
    /// True if the position was reached by reading all earlier entries. An index past the segment's end then means that the segment was
    /// truncated, so reading continues at the start of the next segment.
    /// </param>
    public SegmentPosition StepOver(SegmentPosition position, bool isReached)
    {
        while (CountOf(position.Segment) is { } count && position.Index >= count)
        {
            position = new SegmentPosition(position.Segment + 1, isReached ? 0 : position.Index - count);
        }

        return position;
    }

    /// <summary>Returns the position's offset, or null if its segment is not retained.</summary>
    public long? OffsetOf(SegmentPosition position)
    {
        long segmentBase = _openBase;
        int segment = CurrentSegment;
        while (segment > position.Segment && CountOf(segment - 1) is { } count)
        {
            segment--;
            segmentBase -= count;
        }

        return segment == position.Segment ? segmentBase + position.Index : null;
    }

    private SegmentPosition AtOffset(long offset)
    {
        long segmentBase = _openBase;
        int segment = CurrentSegment;
        while (offset < segmentBase && CountOf(segment - 1) is { } count)
        {
            segment--;
            segmentBase -= count;
        }

        return offset >= segmentBase && offset >= StartOffset
            ? new SegmentPosition(segment, offset - segmentBase)
            : throw new OffsetOutOfRangeException(offset, StartOffset);
    }
}
