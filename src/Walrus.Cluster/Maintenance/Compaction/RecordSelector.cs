using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Decides which records a compaction pass keeps, and counts them. Receives the records in offset order.</summary>
/// <param name="latest">The latest offset of each key in the dirty range.</param>
/// <param name="cleanEnd">The end of the dirty range.</param>
/// <param name="end">The end offset of the output.</param>
/// <param name="earlier">The offset range of the tombstones that earlier passes kept, or null if there are none.</param>
/// <param name="areExpired">True if <paramref name="earlier"/> has outlived <c>delete.retention.ms</c>.</param>
internal sealed class RecordSelector(KeyOffsetMap latest, Offset cleanEnd, Offset end, TombstoneRange? earlier, bool areExpired)
{
    private Offset? _firstTombstone;

    public long Retained { get; private set; }

    public long Removed { get; private set; }

    /// <summary>
    /// True if the output still contains tombstones from the range that an earlier pass recorded. The range and its retention timer then
    /// stay unchanged, because otherwise frequent passes would postpone the expiry of those tombstones forever.
    /// </summary>
    public bool KeepsEarlierTombstones => _firstTombstone < earlier?.End;

    /// <summary>The <see cref="TombstoneRange.End"/> after the pass, or 0 if no removable tombstone remains.</summary>
    public Offset TombstonesEnd => KeepsEarlierTombstones ? earlier!.End : _firstTombstone < cleanEnd ? cleanEnd : Offset.Zero;

    public bool Keeps(in EntryView record)
    {
        // Never remove the record at the segment's last offset. Readers rely on it to reach the segment's end offset.
        bool isRemovable = record.HasKey && record.Offset.Next < end;
        if (isRemovable && (IsSuperseded(record) || (record.IsTombstone && areExpired && record.Offset < earlier?.End)))
        {
            Removed++;
            return false;
        }

        _firstTombstone ??= isRemovable && record.IsTombstone ? record.Offset : null;
        Retained++;
        return true;
    }

    private bool IsSuperseded(in EntryView record) =>
        !latest.IsKnownLatest(record.Offset) && latest.IsSuperseded(record.Key, record.Offset);
}
