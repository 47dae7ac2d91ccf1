using System.Buffers;
using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Restores the order of a Kafka producer's batches on their leader. After a leader change, the former leader can still be forwarding a
/// batch when the producer sends the next one here. That batch waits for its predecessor instead of failing, because some clients reorder
/// their records when they retry. Thread-safe.
/// </summary>
internal sealed class OvertakingBatches(IPartitionAppender leader, IClusterView view, TimeProvider time) : IPartitionAppender
{
    /// <summary>How long a batch waits for its predecessor. It then gets the leader's result for a sequence gap.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(1);

    /// <summary>The memory for waiting batches. Further batches do not wait.</summary>
    public const int WaitingBytesMax = 32 << 20;

    /// <summary>The estimated heap use of a waiting batch besides its bytes.</summary>
    private const int OverheadBytes = 1024;

    /// <summary>The producers with waiting batches. Changed only under the lock.</summary>
    private readonly ConcurrentDictionary<(PartitionId Partition, ProducerId Producer), Waiters> _waiting = new();
    private readonly Lock _gate = new();
    private int _waitingBytes;

    /// <summary>True if a batch starts after the expected sequence number, in contrast to reusing earlier ones.</summary>
    public static bool IsAhead(in ProducerStamp stamp, int expected) => stamp.First - new SequenceNumber(expected) < int.MaxValue / 2;

    public ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in ReadOnlySequence<byte> value) =>
        leader.AppendAsync(partition, value);

    public ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in SequencedEntries entries) =>
        leader.AppendAsync(partition, entries);

    public Task WhenInitialized(PartitionId partition) => leader.WhenInitialized(partition);

    public ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in BatchAppend append)
    {
        if (append.Batch.Producer is not { } stamp || view.State.Nodes.Count == 1)
        {
            return leader.AppendAsync(partition, append);
        }

        bool mayWait = append.WaitsForPredecessor || append.TakesUnknownProducers || _waiting.ContainsKey((partition, stamp.Id));
        if (mayWait && TryAppendInSequence(partition, append, out ValueTask<AppendOutcome> outcome))
        {
            return outcome;
        }

        return mayWait && TryEnter(partition, append) is { } waiters
            ? WaitAndAppendAsync(partition, Copy(append), waiters)
            : AppendAndSignal(partition, append);
    }

    private static BatchAppend Copy(in BatchAppend append)
    {
        _ = ReadyBatch.TryTrust(append.Batch.Bytes.ToArray(), out ReadyBatch copy);
        return append with { Batch = copy };
    }

    private async ValueTask<AppendOutcome> WaitAndAppendAsync(PartitionId partition, BatchAppend append, Waiters waiters)
    {
        Task<AppendOutcome>? outcome = null;
        try
        {
            for (long began = time.GetTimestamp(); outcome is null;)
            {
                Task appended = waiters.Appended.Next();

                // WaitAsync rounds a timeout below 1 ms down to zero, so the loop would spin.
                TimeSpan left = WaitMax - time.GetElapsedTime(began);
                outcome = left.TotalMilliseconds < 1 ? AppendAndSignal(partition, append).AsTask()
                    : TryAppendInSequence(partition, append, out ValueTask<AppendOutcome> inSequence) ? inSequence.AsTask()
                    : null;
                if (outcome is null)
                {
                    await appended.WaitAsync(left, time, CancellationToken.None).Quietly();
                }
            }
        }
        finally
        {
            Leave(partition, append, waiters);
        }

        return await outcome;
    }

    /// <summary>Returns false, and appends nothing, if the leader lacks an earlier batch of the producer.</summary>
    private bool TryAppendInSequence(PartitionId partition, in BatchAppend append, out ValueTask<AppendOutcome> outcome)
    {
        BatchAppend tentative = append with { TakesUnknownProducers = false, IsTentative = true };
        switch (leader.AppendAsync(partition, tentative).Peek(out outcome))
        {
            case { Status: AppendStatus.UnknownProducer }:
            case { Status: AppendStatus.OutOfOrder, Number: var expected } when IsAhead(append.Batch.Producer!.Value, expected):
                return false;
            case { Status: AppendStatus.OutOfOrder }:
                outcome = AppendAndSignal(partition, append);
                return true;
            default:
                Signal(partition, append);
                return true;
        }
    }

    private ValueTask<AppendOutcome> AppendAndSignal(PartitionId partition, in BatchAppend append)
    {
        ValueTask<AppendOutcome> outcome = leader.AppendAsync(partition, append);
        Signal(partition, append);
        return outcome;
    }

    private void Signal(PartitionId partition, in BatchAppend append) =>
        _waiting.GetValueOrDefault((partition, append.Batch.Producer!.Value.Id))?.Appended.Raise();

    private Waiters? TryEnter(PartitionId partition, in BatchAppend append)
    {
        int bytes = append.Batch.Bytes.Length + OverheadBytes;
        lock (_gate)
        {
            if (_waitingBytes + bytes > WaitingBytesMax)
            {
                return null;
            }

            _waitingBytes += bytes;
            Waiters waiters = _waiting.GetOrAdd((partition, append.Batch.Producer!.Value.Id), static _ => new Waiters());
            waiters.Count++;
            return waiters;
        }
    }

    private void Leave(PartitionId partition, in BatchAppend append, Waiters waiters)
    {
        lock (_gate)
        {
            _waitingBytes -= append.Batch.Bytes.Length + OverheadBytes;
            if (--waiters.Count == 0)
            {
                _ = _waiting.TryRemove((partition, append.Batch.Producer!.Value.Id), out _);
            }
        }
    }

    private sealed class Waiters
    {
        /// <summary>Raised after each batch of the producer that no longer waits.</summary>
        public ChangeSignal Appended { get; } = new();

        public int Count { get; set; }
    }
}
