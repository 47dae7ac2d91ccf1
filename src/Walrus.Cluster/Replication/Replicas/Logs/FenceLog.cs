using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>
/// A durable log of which local replicas a failover has fenced against their old leader, and which may have lost records. Always flushed,
/// replayed at startup, and trimmed as segments are sealed or deleted. Thread-safe.
/// </summary>
internal sealed class FenceLog(LogEngine engine, PartitionLog log)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<SegmentId, Offset> _oldest = [];
    private int _adding;

    /// <summary>Opens or creates the log and replays it into <paramref name="take"/>.</summary>
    /// <exception cref="InvalidDataException">A record has an unknown format.</exception>
    public static async Task<FenceLog> OpenAsync(LogEngine engine, Action<FenceRecord> take, CancellationToken cancellationToken)
    {
        Topic topic = await engine.CreateTopicAsync(SegmentNames.Promises, cancellationToken: cancellationToken);
        PartitionLog log = topic.Partitions[0];
        log.UsesDiskReserve = true; // Failover must work on a full disk.
        FenceLog notes = new(engine, log);
        notes.Replay(take);
        return notes;
    }

    /// <summary>Appends and flushes a record, which also flushes all earlier writes.</summary>
    /// <exception cref="StorageException">The write has an unknown outcome.</exception>
    public async Task AddAsync(FenceRecord note, CancellationToken cancellationToken)
    {
        ValueTask<AppendResult> appended;
        ValueTask flushed;
        byte[] bytes = new byte[FenceRecord.Bytes];
        note.Write(bytes);
        lock (_gate)
        {
            _adding++;
        }

        try
        {
            using (engine.BeginGroup())
            {
                appended = log.AppendAsync(bytes, CancellationToken.None);
                flushed = engine.FlushAsync(CancellationToken.None);
            }

            AppendResult result = await appended;
            lock (_gate)
            {
                Keep(note, result.First);
            }
        }
        finally
        {
            lock (_gate)
            {
                _adding--;
            }
        }

        await flushed.AsTask().WaitAsync(cancellationToken);
    }

    /// <summary>
    /// Marks this log's fencing and data-loss records for a segment as no longer needed. Returns true if there were any, so that
    /// <see cref="TrimAsync"/> may free space.
    /// </summary>
    public bool Forget(SegmentId segment)
    {
        lock (_gate)
        {
            return _oldest.Remove(segment);
        }
    }

    /// <summary>Deletes everything before the oldest record that is still needed.</summary>
    public async Task TrimAsync(CancellationToken cancellationToken)
    {
        Offset start;
        lock (_gate)
        {
            if (_adding > 0)
            {
                return; // A record that is still being written has no offset yet, so leave the trimming to a later call.
            }

            start = _oldest.Count == 0 ? log.End : _oldest.Values.Min();
        }

        if (start > log.Start)
        {
            _ = await log.TrimAsync(start, cancellationToken);
        }
    }

    /// <summary>
    /// Tracks the oldest record of this log that a segment still needs, which limits trimming. A <see cref="FenceRecordKind.Continued"/>
    /// record (the segment was reopened) makes all of the segment's records obsolete.
    /// </summary>
    private void Keep(in FenceRecord note, Offset at)
    {
        if (note.Kind == FenceRecordKind.Continued)
        {
            _ = _oldest.Remove(note.Segment);
        }
        else
        {
            _ = _oldest.TryAdd(note.Segment, at);
        }
    }

    private void Replay(Action<FenceRecord> take)
    {
        for (Offset at = log.Start; at < log.End;)
        {
            using ReadResult read = log.Read(at, PartitionLog.ReadBytesDefault, Visibility.Written);
            foreach (Entry entry in read.ToEntries())
            {
                if (!FenceRecord.TryRead(entry.Value.Span, out FenceRecord note))
                {
                    throw new InvalidDataException(
                        $"Entry {entry.Offset} of the internal replica fencing log {SegmentNames.Promises} cannot be decoded: "
                            + $"another program or a newer version wrote this store.");
                }

                Keep(note, entry.Offset);
                take(note);
            }

            at = read.Next;
        }
    }
}
