using System.Runtime.InteropServices;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Which entries of a partition a group has done with: all below <see cref="Position"/>, and ranges above it. Pure, not for concurrent use.
/// </summary>
/// <param name="start">Everything below is done with.</param>
internal sealed class AckedOffsets(Offset start)
{
    private List<OffsetRange> _above = [];

    /// <summary>The first entry that is not done with.</summary>
    public Offset Position { get; private set; } = start;

    /// <summary>What is done with above the position: in order, none empty, none touching another or the position.</summary>
    public IReadOnlyList<OffsetRange> Above => _above;

    /// <summary>How many entries that is.</summary>
    public long CountAbove => _above.Sum(static range => range.To - range.From);

    /// <summary>One of its own that changes alone.</summary>
    public AckedOffsets Copy() => new(Position) { _above = [.. _above] };

    /// <summary>True when the entry is done with.</summary>
    public bool Contains(Offset at) => SkipFrom(at) != at;

    /// <summary>The first entry from <paramref name="at"/> on that is not done with.</summary>
    public Offset SkipFrom(Offset at)
    {
        Offset from = Offset.Max(at, Position);
        int index = FirstEndingBeyond(from);
        return index < _above.Count && _above[index].From <= from ? _above[index].To : from;
    }

    /// <summary>What of it lies below <paramref name="end"/>.</summary>
    public AckedPart Below(PartitionNumber partition, Offset end) => new(
        partition,
        Offset.Min(Position, end),
        [.. _above.TakeWhile(range => range.From < end).Select(range => range with { To = Offset.Min(range.To, end) })]);

    /// <summary>All in <paramref name="range"/> is done with.</summary>
    public void Add(OffsetRange range)
    {
        if (range.From <= Position)
        {
            RaiseTo(range.To);
            return;
        }

        // Those that it overlaps or touches become one with it.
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

    /// <summary>All below <paramref name="position"/> is done with. Never moves back.</summary>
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
    private int FirstEndingBeyond(Offset at) => Sorted.Find<OffsetRange, Offset>(CollectionsMarshal.AsSpan(_above), at, static (in range, at) => range.To <= at);
}
