using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Cluster.Schedules;

/// <summary>Decides when a partition needs a new checkpoint. No I/O; not thread-safe.</summary>
/// <param name="loaded">The checkpoint that this leader continues from.</param>
/// <param name="matchesTarget">False if there was no usable target to compare it with.</param>
internal sealed class CheckpointTracker(Checkpoint loaded, bool matchesTarget)
{
    /// <summary>Bounds the next leader's search for the newest checkpoint.</summary>
    private const int OffsetsPerCheckpoint = 10_000;

    private Offset _savedAt = loaded.At;
    private LastCopy? _lastCopy = loaded.LastCopy;
    private bool _hasUnsavedBatch;
    private bool _isOverwritten;

    public bool MatchesTarget => matchesTarget;

    /// <summary>A paused topic gets only its last batch's checkpoint, because a restore or a mirror may rely on its end offset.</summary>
    public bool NeedsSave(Offset position, bool mayDeliver) =>
        _hasUnsavedBatch || (mayDeliver && (_isOverwritten || position - _savedAt > OffsetsPerCheckpoint));

    public Entry Encode(ScheduleProgress progress) => progress.ToCheckpoint(_lastCopy);

    /// <summary>A former leader's checkpoint can arrive late. The next leader would repeat all that was delivered since.</summary>
    public void OnScanned(IReadOnlyList<Entry> records)
    {
        foreach (Entry record in records)
        {
            _isOverwritten |= record.Offset > _savedAt && record.FindHeader(ScheduleNames.CheckpointHeader) is not null;
        }
    }

    public void OnDelivered(LastCopy last)
    {
        _lastCopy = last;
        _hasUnsavedBatch = true;
    }

    public void OnSaved(Offset at)
    {
        _savedAt = at;
        _hasUnsavedBatch = false;
        _isOverwritten = false;
    }
}
