using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>This node's segment replicas: loaded at startup, then created and deleted to match the metadata. Thread-safe.</summary>
internal sealed class ReplicaTable(HostContext context, SegmentWork work, CancellationToken stop)
{
    private readonly ConcurrentDictionary<SegmentId, LocalReplica> _copies = new();
    private readonly Lock _gate = new();
    private readonly Dictionary<SegmentId, Task> _deletions = [];
    private FenceLog? _notes;

    public IEnumerable<LocalReplica> All => _copies.Select(pair => pair.Value);

    public int Count => _copies.Count;

    /// <summary>
    /// The durable log of which local replicas are fenced against their old leader or may have lost records. Available after
    /// <see cref="LoadAsync"/>.
    /// </summary>
    public FenceLog Notes => _notes ?? throw new InvalidOperationException("The replicas are not loaded.");

    /// <summary>Loads the replicas and their fences, and durably marks those that may have lost unflushed writes.</summary>
    /// <exception cref="StorageException">The store cannot be read or written.</exception>
    /// <exception cref="InvalidDataException">The fence log has an unknown format.</exception>
    public async Task LoadAsync(BootMark now, CancellationToken cancellationToken)
    {
        // The order of string hashes differs between processes, so a simulator seed would not repeat.
        foreach (Topic topic in context.Engine.EnumerateTopics().OrderBy(topic => topic.Name.Value, StringComparer.Ordinal))
        {
            if (SegmentNames.TryParse(topic.Name, out SegmentId id, out int replaced))
            {
                Take(id, replaced, topic.Partitions[0]);
            }
        }

        List<SegmentId> orphans = [];
        _notes = await FenceLog.OpenAsync(context.Engine, note => Recall(note, orphans), cancellationToken);
        orphans.ForEach(id => _ = _notes.Forget(id));
        BootMark? before = BootMark.TryDecode(context.Engine.FindValue(BootMark.Name));
        if (!BootMark.ProvesNoLoss(before, context.Engine.Recovery.WasClean, now.BootId))
        {
            await MarkPossiblyTruncatedAsync(cancellationToken);
        }

        // Store the current OS boot ID last. If it were stored first, a crash here would hide the possible data loss from the next startup.
        await context.Engine.SetValueAsync(BootMark.Name, now.Encode(), cancellationToken);
        context.Log.Started(Count, All.Count(copy => copy.IsFenceDurable), All.Count(copy => copy.IsDoubted));
    }

    public LocalReplica? Find(SegmentId id) => _copies.GetValueOrDefault(id);

    /// <summary>
    /// Gets or creates a replica. A new replica's log is created in the background, and then <paramref name="onLog"/> is called.
    /// </summary>
    public LocalReplica Make(SegmentId id, Offset start, Action<LocalReplica> onLog)
    {
        if (_copies.TryGetValue(id, out LocalReplica? known))
        {
            return known;
        }

        LocalReplica copy = new(id, start, wasLoaded: false, context);
        LocalReplica kept = _copies.GetOrAdd(id, copy);
        if (ReferenceEquals(kept, copy))
        {
            work.Begin("Creating the log", id, async cancellationToken =>
            {
                try
                {
                    _ = await LogOfAsync(copy, cancellationToken);
                }
                catch (StorageException failure) when (!failure.IsTransient)
                {
                    copy.FailToOpen(failure);
                    throw;
                }

                onLog(copy);
            });
        }

        return kept;
    }

    /// <summary>
    /// Reopens an empty replica that a failover had closed to appends, by replacing it with an instance that accepts the new leader. The
    /// reopening is stored on disk before the log becomes usable and <paramref name="onLog"/> is called.
    /// </summary>
    public LocalReplica Continue(LocalReplica former, Action<LocalReplica> onLog)
    {
        LocalReplica copy = new(former.Id, former.Base, wasLoaded: false, context) { Replaced = former.Replaced };
        TaskCompletionSource<bool> noted = new(TaskCreationOptions.RunContinuationsAsynchronously);

        // Hold the replica's failover lock until the reopening is stored, so that a later failover's fence record is written after it.
        _ = copy.Sealing.RunAsync(() => noted.Task);
        if (!_copies.TryUpdate(copy.Id, copy, former))
        {
            return former; // The replica was deleted concurrently.
        }

        former.SetGone();
        work.Begin("Reopening the replica", copy.Id, async cancellationToken =>
        {
            try
            {
                Topic topic = await context.Engine.CreateTopicAsync(
                    SegmentNames.Of(copy.Id, copy.Replaced), copy.Base, cancellationToken: cancellationToken);
                await Notes.AddAsync(
                    new FenceRecord(FenceRecordKind.Continued, copy.Id, new SegmentEpoch(0), topic.Partitions[0].End),
                    CancellationToken.None);
                copy.SetLog(topic.Partitions[0]);
            }
            catch (StorageException failure) when (!failure.IsTransient)
            {
                copy.FailToOpen(failure);
                _ = noted.TrySetResult(false);
                throw;
            }

            _ = noted.TrySetResult(true);
            onLog(copy);
            work.Begin("Trimming the log of replica fences after a change to the replica", copy.Id, Notes.TrimAsync);
        });
        return copy;
    }

    /// <summary>
    /// Flags every local replica as possibly missing acknowledged records, so that a failover does not trust its length. The flag is not
    /// stored on disk.
    /// </summary>
    public void MarkAllPossiblyTruncated()
    {
        foreach (LocalReplica copy in All)
        {
            copy.IsDoubted = true;
        }
    }

    /// <summary>
    /// Creates a replica and durably records that it may have lost records. The replica's log is created first, because startup discards
    /// such a record if the log does not exist.
    /// </summary>
    public async Task MarkPossiblyTruncatedAsync(SegmentId id, Offset start, CancellationToken cancellationToken)
    {
        LocalReplica copy = _copies.GetOrAdd(
            id,
            static (id, item) => new LocalReplica(id, item.Start, wasLoaded: false, item.Context) { IsDoubted = true },
            (Start: start, Context: context));
        copy.IsDoubted = true;
        PartitionLog log = await LogOfAsync(copy, cancellationToken);
        await Notes.AddAsync(new FenceRecord(FenceRecordKind.Doubted, id, new SegmentEpoch(0), log.End), cancellationToken);
        context.Log.Forgotten(id);
    }

    /// <summary>Gets or creates a replica's log, after any earlier log of the same name is deleted.</summary>
    /// <exception cref="TopicDeletedException">The replica was deleted.</exception>
    /// <exception cref="StorageException">The log cannot be created.</exception>
    public async Task<PartitionLog> LogOfAsync(LocalReplica copy, CancellationToken cancellationToken)
    {
        if (copy.Log is { } log)
        {
            return log;
        }

        Task? deletion;
        lock (_gate)
        {
            deletion = _deletions.GetValueOrDefault(copy.Id);
        }

        await (deletion ?? Task.CompletedTask).WaitAsync(cancellationToken).WaitAsync(stop);

        TopicName name = SegmentNames.Of(copy.Id, copy.Replaced);
        if (copy.IsGone)
        {
            throw new TopicDeletedException(name);
        }

        Topic topic = await context.Engine.CreateTopicAsync(name, copy.Base, cancellationToken: cancellationToken);
        copy.SetLog(topic.Partitions[0]);
        return topic.Partitions[0];
    }

    /// <summary>Truncates a replica to its sealed end, in the background.</summary>
    public void Cut(LocalReplica copy, Offset end)
    {
        if (copy.Log is { } log && log.End > end)
        {
            work.Begin("Truncating the replica", copy.Id, cancellationToken => log.CutAsync(end, cancellationToken).AsTask());
        }
    }

    /// <summary>Deletes a replica's records below <paramref name="start"/>, in the background.</summary>
    public void Trim(LocalReplica copy, Offset start)
    {
        if (copy.Log is { } log && log.Start < start)
        {
            work.Begin(
                "Deleting the records below the log start offset",
                copy.Id,
                cancellationToken => log.TrimAsync(Offset.Min(start, log.End), cancellationToken).AsTask());
        }
    }

    /// <summary>
    /// Discards the stored records that say that a segment's replica is fenced or may have lost data. They are obsolete once the segment is
    /// sealed or deleted.
    /// </summary>
    public void ForgetNotes(SegmentId id)
    {
        if (Notes.Forget(id))
        {
            work.Begin("Trimming the log of replica fences after a change to the replica", id, Notes.TrimAsync);
        }
    }

    /// <summary>Removes a replica immediately and deletes its data in the background.</summary>
    public void Delete(LocalReplica copy, string reason)
    {
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task deletion;
        lock (_gate)
        {
            if (!_copies.TryRemove(new KeyValuePair<SegmentId, LocalReplica>(copy.Id, copy)))
            {
                return;
            }

            deletion = _deletions.TryGetValue(copy.Id, out Task? before) ? Task.WhenAll(before, done.Task) : done.Task;
            _deletions[copy.Id] = deletion;
        }

        copy.SetGone();
        context.Log.Deleted(copy.Id, reason);
        ForgetNotes(copy.Id);
        work.Begin("Deleting the replica", copy.Id, async cancellationToken =>
        {
            _ = await context.Engine.DeleteTopicAsync(SegmentNames.Of(copy.Id, copy.Replaced), cancellationToken);
            // A corrupt replica may have an unfinished replacement log. Delete that too.
            _ = await context.Engine.DeleteTopicAsync(SegmentNames.Of(copy.Id, copy.Replaced + 1), cancellationToken);
            _ = done.TrySetResult();
            await deletion.WaitAsync(cancellationToken);
            lock (_gate)
            {
                if (_deletions.GetValueOrDefault(copy.Id) == deletion)
                {
                    _ = _deletions.Remove(copy.Id);
                }
            }
        });
    }

    /// <summary>
    /// Switches a corrupt replica to its complete replacement and durably deletes the old log. If the deletion fails, the next startup
    /// keeps the old log.
    /// </summary>
    public async Task ReplaceAsync(LocalReplica copy, PartitionLog log, CancellationToken cancellationToken)
    {
        TopicName damaged = SegmentNames.Of(copy.Id, copy.Replaced);
        copy.ReplaceLog(log);
        _ = await context.Engine.DeleteTopicAsync(damaged, cancellationToken);
    }

    /// <summary>Gets or creates the replacement log for a corrupt replica.</summary>
    public async Task<PartitionLog> ReplacementOfAsync(LocalReplica copy, CancellationToken cancellationToken) =>
        (await context.Engine.CreateTopicAsync(
            SegmentNames.Of(copy.Id, copy.Replaced + 1), copy.Base, cancellationToken: cancellationToken)).Partitions[0];

    /// <summary>
    /// Registers a replica log found at startup. If a segment has two logs, the newer is an unfinished replacement for a corrupt replica,
    /// and is deleted.
    /// </summary>
    private void Take(SegmentId id, int replaced, PartitionLog log)
    {
        if (_copies.TryGetValue(id, out LocalReplica? known))
        {
            TopicName later = SegmentNames.Of(id, Math.Max(known.Replaced, replaced));
            work.Begin(
                "Deleting the unfinished replica",
                id,
                cancellationToken => context.Engine.DeleteTopicAsync(later, cancellationToken).AsTask());
            if (known.Replaced < replaced)
            {
                return;
            }
        }

        // Use the original base offset, so that records deleted by retention do not count as missing.
        LocalReplica copy = new(id, log.Segments[0].Base, wasLoaded: true, context) { Replaced = replaced };
        copy.SetLog(log);
        _copies[id] = copy;
    }

    private void Recall(FenceRecord note, List<SegmentId> orphans)
    {
        if (!_copies.TryGetValue(note.Segment, out LocalReplica? copy))
        {
            orphans.Add(note.Segment);
            return;
        }

        if (note.Kind == FenceRecordKind.Continued)
        {
            copy.Promised = default;
            copy.IsFenceDurable = false;
        }
        else if (note.Kind == FenceRecordKind.Doubted || copy.End < note.End)
        {
            copy.IsDoubted = true; // A replica that is now shorter than when it was fenced has lost data.
        }
        else
        {
            copy.Promised = note.Epoch > copy.Promised ? note.Epoch : copy.Promised;
            copy.IsFenceDurable = true;
        }
    }

    /// <summary>
    /// After a restart that may have lost unflushed writes, durably flags each partition's newest replica as possibly missing records.
    /// Older segments need no flag, because the metadata has their final length. Nor do replicas that a failover has already flushed and
    /// closed.
    /// </summary>
    private async Task MarkPossiblyTruncatedAsync(CancellationToken cancellationToken)
    {
        Task[] noting =
        [
            .. All.GroupBy(copy => copy.Id.Partition)
                .Select(partition => partition.MaxBy(copy => copy.Id.Number.Value)!)
                .Where(copy => !copy.IsFenceDurable && !copy.IsDoubted)
                .Select(NoteAsync),
        ];
        await Task.WhenAll(noting).WaitAsync(stop);

        Task NoteAsync(LocalReplica copy)
        {
            copy.IsDoubted = true;
            context.Log.Doubted(copy.Id);
            return Notes.AddAsync(new FenceRecord(FenceRecordKind.Doubted, copy.Id, new SegmentEpoch(0), copy.End), cancellationToken);
        }
    }
}
