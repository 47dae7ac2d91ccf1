using System.Runtime.InteropServices;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// The offsets of a partition that a group has acknowledged: everything below <see cref="Position"/>, plus ranges above it. Not
/// thread-safe.
/// </summary>
internal sealed class AckedOffsets(Offset start)
{
    private List<OffsetRange> _above = [];

    /// <summary>The first unacknowledged offset.</summary>
    public Offset Position { get; private set; } = start;

    /// <summary>The acknowledged ranges above the position: sorted, non-empty and non-adjacent.</summary>
    public IReadOnlyList<OffsetRange> Above => _above;

    /// <summary>Returns the range of <see cref="Above"/> that contains an offset, or null.</summary>
    public OffsetRange? RangeAround(Offset at) =>
        FirstEndingBeyond(at) is var index && index < _above.Count && _above[index].From <= at ? _above[index] : null;

    public long CountAbove => _above.Sum(static range => range.To - range.From);

    public AckedOffsets Copy() => new(Position) { _above = [.. _above] };

    public bool Contains(Offset at) => SkipFrom(at) != at;

    /// <summary>Returns the first unacknowledged offset at or after <paramref name="at"/>.</summary>
    public Offset SkipFrom(Offset at)
    {
        Offset from = Offset.Max(at, Position);
        int index = FirstEndingBeyond(from);
        return index < _above.Count && _above[index].From <= from ? _above[index].To : from;
    }

    /// <summary>Returns the parts of a range that are not acknowledged.</summary>
    public IEnumerable<OffsetRange> GapsIn(OffsetRange range)
    {
        Offset from = SkipFrom(range.From);
        while (from < range.To)
        {
            int next = FirstEndingBeyond(from);
            Offset to = next < _above.Count ? Offset.Min(_above[next].From, range.To) : range.To;
            yield return new OffsetRange(from, to);
            from = SkipFrom(to);
        }
    }

    /// <summary>Returns the acknowledgements below <paramref name="end"/>.</summary>
    public AckedPart Below(PartitionNumber partition, Offset end) => new(
        partition,
        Offset.Min(Position, end),
        [.. _above.TakeWhile(range => range.From < end).Select(range => range with { To = Offset.Min(range.To, end) })]);

    /// <summary>Marks a range as acknowledged.</summary>
    public void Add(OffsetRange range)
    {
        if (range.From <= Position)
        {
            RaiseTo(range.To);
            return;
        }

        // Merge overlapping and adjacent ranges.
        int first = FirstEndingBeyond(new Offset(range.From.Value - 1));
        int behind = first;
        Offset from = range.From;
        Offset to = range.To;
        while (behind < _above.Count && _above[behind].From <= to)
        {
            from = Offset.Min(from, _above[behind].From);
            to = Offset.Max(to, _above[behind].To);
            behind++;
        }

        _above.RemoveRange(first, behind - first);
        _above.Insert(first, new OffsetRange(from, to));
    }

    /// <summary>Acknowledges everything below <paramref name="position"/>. Never lowers the position.</summary>
    public void RaiseTo(Offset position)
    {
        if (position <= Position)
        {
            return;
        }

        Position = position;
        int passed = 0;
        while (passed < _above.Count && _above[passed].From <= Position)
        {
            Position = Offset.Max(Position, _above[passed].To);
            passed++;
        }

        _above.RemoveRange(0, passed);
    }

    /// <summary>The index of the first range whose end is beyond <paramref name="at"/>.</summary>
    private int FirstEndingBeyond(Offset at) =>
        Sorted.Find<OffsetRange, Offset>(CollectionsMarshal.AsSpan(_above), at, static (in range, at) => range.To <= at);
}
