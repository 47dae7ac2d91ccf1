using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// The acknowledged records of a partition that no consumer accepted, because they were dead-lettered or dropped. Only the highest offsets
/// are kept. Immutable.
/// </summary>
internal sealed class ArchivedOffsets(ImmutableArray<Offset> ascending)
{
    public const int CountMax = 64;

    public static ArchivedOffsets None { get; } = new([]);

    public ImmutableArray<Offset> Highest => ascending;

    /// <summary>True if the record was archived, or is too old to tell. An accept must then not be confirmed.</summary>
    public bool MayContain(Offset at) => ascending.Contains(at) || (ascending.Length == CountMax && at < ascending[0]);

    public ArchivedOffsets With(IEnumerable<Offset> offsets) =>
        offsets.ToArray() is [_, ..] added ? new([.. ascending.Union(added).Order().TakeLast(CountMax)]) : this;
}
