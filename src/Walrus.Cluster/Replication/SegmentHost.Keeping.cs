using System.Collections.Concurrent;
using Walrus.Cluster.Replication;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <content>
/// Copies that are being made for segments that do not name this node yet. The requester was promised that a copy is kept for a while, perhaps by this node's previous
/// incarnation: so copies found at the start are kept as long, because the metadata may name this node for them at any moment.
/// </content>
public sealed partial class SegmentHost
{
    private readonly ConcurrentDictionary<SegmentId, int> _kept = new();
    private long _startedAt;
    private volatile bool _isFormerLifeOver;

    /// <inheritdoc/>
    public IDisposable KeepDuringCopy(SegmentId segment)
    {
        _ = _kept.AddOrUpdate(segment, 1, static (_, holders) => holders + 1);
        return new Keeping(this, segment);
    }

    /// <inheritdoc/>
    public long BytesOf(SegmentId segment) => Volatile.Read(ref _running)?.Copies.Find(segment)?.Log?.Statistics.Bytes ?? 0;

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

    private bool IsKept(SegmentCopy copy) => _kept.ContainsKey(copy.Id) || (copy.WasLoaded && !_isFormerLifeOver);

    /// <summary>Called periodically: deletes unneeded copies that were found at the start, once their time is over.</summary>
    private void LetGoOfFormerLife(Running running)
    {
        if (!_isFormerLifeOver && _options.Time.GetElapsedTime(_startedAt) >= Limits.CopyKeptMax)
        {
            _isFormerLifeOver = true;
            foreach (SegmentCopy copy in running.Copies.All.Where(copy => !IsKept(copy)).ToArray())
            {
                DeleteUnlessNamed(running, copy);
            }
        }
    }

    private void EndKeeping(SegmentId segment)
    {
        if (_kept.AddOrUpdate(segment, 0, static (_, holders) => holders - 1) > 0
            || !_kept.TryRemove(new KeyValuePair<SegmentId, int>(segment, 0)))
        {
            return;
        }

        if (Volatile.Read(ref _running) is { } running && running.Copies.Find(segment) is { } copy && !IsKept(copy))
        {
            DeleteUnlessNamed(running, copy);
        }
    }

    /// <summary>What the metadata does not name by now was copied in vain, or is left over.</summary>
    private void DeleteUnlessNamed(Running running, SegmentCopy copy)
    {
        if (Volatile.Read(ref _known).FindPartition(copy.Id.Partition)?.Find(copy.Id.Number) is { IsSealed: true } known && !known.Replicas.Contains(_own.Node))
        {
            running.Copies.Delete(copy, "it is an unused or leftover copy, and the metadata does not name this node as a replica");
        }
    }

    private sealed class Keeping(SegmentHost host, SegmentId segment) : IDisposable
    {
        private int _isDisposed;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
            {
                host.EndKeeping(segment);
            }
        }
    }
}
