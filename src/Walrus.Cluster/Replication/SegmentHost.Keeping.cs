using System.Collections.Concurrent;
using Walrus.Cluster.Replication;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <content>
/// Copies that are being made for segments that do not name this node yet. The requester was promised that a copy is kept for a while, perhaps by this node's
/// previous incarnation: so copies found at the start are kept as long, because the metadata may name this node for them at any moment.
/// </content>
public sealed partial class SegmentHost
{
    /// <summary>When each copy was last asked for.</summary>
    private readonly ConcurrentDictionary<SegmentId, long> _kept = new();
    private long _startedAt;
    private volatile bool _isFormerLifeOver;

    /// <inheritdoc/>
    public void KeepDuringCopy(SegmentId segment) => _kept[segment] = _options.Time.GetTimestamp();

    /// <inheritdoc/>
    public long BytesOf(SegmentId segment) => FindCopy(segment)?.Log?.Statistics.Bytes ?? 0;

    /// <inheritdoc/>
    public CopyContent? Describe(SegmentId segment) => FindCopy(segment) is { Log: { } log, IsOutOfService: false } copy
        ? new CopyContent(copy.End, log.Statistics.Entries, log.Statistics.Bytes, copy.Times)
        : null;

    /// <inheritdoc/>
    public CopyAges? AgesOf(SegmentId segment, long bytesKept)
    {
        if (FindCopy(segment) is not { Log: { } log, IsOutOfService: false } copy || copy.End < copy.SealedEnd)
        {
            return null;
        }

        Offset end = copy.Committed;
        return new CopyAges(end, log.Statistics.Bytes, Offset.Min(log.FindWithin(bytesKept), end), [.. log.AgesOf(log.Start, end)]);
    }

    /// <summary>An empty copy for a coordinator that has too few replicas to complete; null unless the segment is being sealed without this node.</summary>
    private SegmentCopy? MakeSpare(SegmentId segment)
    {
        if (Volatile.Read(ref _running) is not { } running || !IsOfThisLife(Volatile.Read(ref _known))
            || FindSegment(segment) is not { Status: SegmentStatus.Sealing } sealing || sealing.Replicas.Contains(_own.Node))
        {
            return null;
        }

        KeepDuringCopy(segment); // The seal may be learnt at this very moment, before there is a copy to delete.
        return running.Copies.Make(segment, sealing.Base, static _ => { });
    }

    private bool IsKept(SegmentCopy copy) => _kept.ContainsKey(copy.Id) || (copy.WasLoaded && !_isFormerLifeOver);

    /// <summary>Called periodically: deletes unneeded copies once their time is over.</summary>
    private void LetGoOfKept(Running running)
    {
        if (!_isFormerLifeOver && _options.Time.GetElapsedTime(_startedAt) >= Limits.CopyKeptMax)
        {
            _isFormerLifeOver = true;
            foreach (SegmentCopy copy in running.Copies.All.ToArray())
            {
                DeleteUnlessNeeded(running, copy);
            }
        }

        foreach (KeyValuePair<SegmentId, long> asked in _kept)
        {
            // A copy that is asked for just now has another time, and stays.
            if (_options.Time.GetElapsedTime(asked.Value) >= Limits.CopyKeptMax && _kept.TryRemove(asked) && running.Copies.Find(asked.Key) is { } copy)
            {
                DeleteUnlessNeeded(running, copy);
            }
        }
    }

    /// <summary>What the metadata does not name by now was copied in vain, or is left over.</summary>
    private void DeleteUnlessNeeded(Running running, SegmentCopy copy)
    {
        if (!IsKept(copy) && FindSegment(copy.Id) is { IsSealed: true } known && !known.Replicas.Contains(_own.Node))
        {
            running.Copies.Delete(copy, "it is an unused or leftover copy, and the metadata does not name this node as a replica");
        }
    }
}
