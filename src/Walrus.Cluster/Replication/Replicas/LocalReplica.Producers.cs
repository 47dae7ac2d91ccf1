using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication.Producers;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <content>The index of the idempotent producers' batches in this replica.</content>
internal sealed partial class LocalReplica
{
    private ReplicaProducers? _producers;
    private volatile bool _hasForgottenProducers;
    private bool _isWritten;

    /// <summary>
    /// The idempotent producers' sequence numbers in this replica, used to detect duplicate batches. Null until first needed after startup,
    /// and once a later segment's producer snapshot has superseded them.
    /// </summary>
    public ReplicaProducers? Producers => Volatile.Read(ref _producers);

    public bool HasForgottenProducers => _hasForgottenProducers;

    /// <summary>Used only by <see cref="ProducerIndexer"/>.</summary>
    public CheckpointSchedule Checkpoints => field ??= new CheckpointSchedule();

    /// <summary>Gets or creates the in-memory index of the idempotent producers' sequence numbers in this replica.</summary>
    public ReplicaProducers MakeProducers() =>
        Producers ?? Interlocked.CompareExchange(ref _producers, new ReplicaProducers(context.Time), null) ?? _producers;

    /// <summary>
    /// Frees this replica's index of producer sequence numbers. Called once a later segment's producer snapshot supersedes it.
    /// </summary>
    public void ForgetProducers()
    {
        _hasForgottenProducers = true;
        Volatile.Write(ref _producers, null);
    }

    /// <summary>
    /// Indexes the producer sequence numbers of the idempotent batches, for duplicate detection. Returns the record count of all the
    /// batches. The caller holds <see cref="Gate"/>.
    /// </summary>
    public int Note(ReadOnlySpan<byte> batches)
    {
        NoteWritten();
        int entries = 0;
        while (RecordBatches.TryTake(ref batches, out BatchSummary batch))
        {
            if (ProducerBatch.Of(batch) is { } sequenced)
            {
                MakeProducers().Add(sequenced, batch.First, batch.Time);
            }

            if (Producers is { NeedsCompaction: true } producers)
            {
                _ = producers.RemoveIdle(SealedEnd ?? Follower?.Committed ?? start);
            }

            entries += batch.Count;
        }

        return entries;
    }

    /// <summary>Returns the offset below which all batches that this process has written are committed and indexed.</summary>
    public Offset FindIndexedEnd()
    {
        if (Leader is { } leader)
        {
            return Offset.Min(leader.FindIndexedEnd(), End);
        }

        return LeaderEnded.IsCompleted ? Committed : start;
    }

    public void NoteWritten()
    {
        if (!Volatile.Read(ref _isWritten) && !Interlocked.Exchange(ref _isWritten, true))
        {
            context.Written.Add(this);
        }
    }

    public void ClearWritten() => Volatile.Write(ref _isWritten, false);
}
