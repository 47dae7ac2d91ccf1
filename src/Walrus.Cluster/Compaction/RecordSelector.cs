using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Decides which records one pass keeps, and counts them. Receives the records in offset order.</summary>
/// <param name="latest">The latest offset of each key in the dirty range.</param>
/// <param name="cleanEnd">The end of the dirty range.</param>
/// <param name="end">The end offset of the output.</param>
/// <param name="earlier">The tombstones that earlier passes kept.</param>
/// <param name="areExpired">True if <paramref name="earlier"/> has outlived <c>delete.retention.ms</c>.</param>
internal sealed class RecordSelector(KeyOffsetMap latest, Offset cleanEnd, Offset end, TombstoneRange? earlier, bool areExpired)
{
    private Offset? _firstTombstone;

    public long Kept { get; private set; }

    public long Removed { get; private set; }

    /// <summary>
    /// True if the output keeps tombstones from the earlier tombstone range. That range then stays unchanged, because otherwise frequent
    /// passes would postpone its expiry forever.
    /// </summary>
    public bool KeepsEarlierTombstones => _firstTombstone < earlier?.End;

    /// <summary>The <see cref="TombstoneRange.End"/> after the pass, or 0 if no removable tombstone remains.</summary>
    public Offset TombstonesEnd => KeepsEarlierTombstones ? earlier!.End : _firstTombstone < cleanEnd ? cleanEnd : Offset.Zero;

    public bool Keeps(in EntryView record)
    {
        // A sealed segment must end with a record, so that every reader reaches the end offset.
        bool isRemovable = record.HasKey && record.Offset.Next < end;
        if (isRemovable
            && (latest.IsSuperseded(record.Key, record.Offset) || (record.IsTombstone && areExpired && record.Offset < earlier?.End)))
        {
            Removed++;
            return false;
        }

        _firstTombstone ??= isRemovable && record.IsTombstone ? record.Offset : null;
        Kept++;
        return true;
    }
}
