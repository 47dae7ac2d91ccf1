namespace Walrus.Cluster.Replication.Producers;

/// <summary>The inputs, besides the batch itself, for validating a producer's batch.</summary>
/// <param name="TakesUnknown">See <see cref="BatchAppend.TakesUnknownProducers"/>.</param>
/// <param name="Transaction">See <see cref="BatchAppend.Transaction"/>.</param>
/// <param name="LogEnd">A lower bound for the offset that the batch will get.</param>
/// <param name="Duplicates">Which batches count as duplicates.</param>
internal readonly record struct SequenceContext(
    bool TakesUnknown = false, long Transaction = 0, Offset LogEnd = default, DuplicateRule Duplicates = DuplicateRule.StoredRange);

/// <summary>
/// Sequence and transaction validation on a segment leader. Validation and append are atomic, so log order matches validation order. A
/// retry of an in-flight batch shares the original's result. Thread-safe.
/// </summary>
internal sealed class LeaderSequences(ProducerTable table, ReplicaProducers copy, ProducerMeter meter, TimeProvider time)
{
    private readonly Lock _gate = new();

    /// <summary>Each batch's pending result, and a lower bound for its offset.</summary>
    private readonly Dictionary<ProducerBatch, (Task<AppendOutcome> Result, Offset From)> _inFlight = [];

    /// <summary>
    /// Producers that have a failed batch and other batches still in flight. Their next sequence number is unknown until all those batches
    /// have finished.
    /// </summary>
    private readonly HashSet<ProducerId> _unsettled = [];

    /// <summary>Producers whose transaction marker has been appended but is not in the producer table yet.</summary>
    private readonly HashSet<ProducerId> _ending = [];

    /// <summary>
    /// A lower bound for the offset of each transactional batch that is not in the producer table yet. The high watermark can pass such a
    /// batch before the table has it, so these bounds keep the last stable offset from passing it too.
    /// </summary>
    private readonly Dictionary<ProducerBatch, Offset> _unplaced = [];

    /// <summary>A lower bound for the transactional batches whose write has failed with an unknown outcome.</summary>
    private Offset _uncertainFrom = new(long.MaxValue);

    /// <summary>How many producers evicted from the full producer table have already been counted in the metrics.</summary>
    private int _displaced;

    public ProducerBudget Budget { get; init; } = new(StateBudget.Unlimited);

    public int Count => table.Count;

    /// <summary>
    /// Validates a batch and, if it is next in sequence, calls <paramref name="append"/>, which must not block. If that call throws,
    /// nothing was appended. For an appended batch, <paramref name="own"/> is the completion source that the caller must later pass to
    /// <see cref="Finish"/>. For a retry of a batch in flight, <paramref name="end"/> is the original's pending result. Both are null
    /// otherwise.
    /// </summary>
    public SequenceDecision Decide<TState>(
        in ProducerBatch batch,
        in SequenceContext context,
        TState state,
        Action<TState> append,
        out TaskCompletionSource<AppendOutcome>? own,
        out Task<AppendOutcome>? end)
    {
        own = null;
        lock (_gate)
        {
            // Check for a retry here first: the producer table does not track commits, and drops in-flight batches after a failure. After a
            // failure, the producer's batches must wait, because a later batch may still be stored and would then be out of order.
            end = _inFlight.GetValueOrDefault(batch).Result;
            if (end is not null || _unsettled.Contains(batch.Stamp.Id) || _ending.Contains(batch.Stamp.Id))
            {
                return new SequenceDecision(SequenceVerdict.UnderWay);
            }

            SequenceDecision decision = Validate(batch, context);
            if (decision.Verdict == SequenceVerdict.Append)
            {
                try
                {
                    append(state);
                }
                catch
                {
                    RollBack(batch);
                    throw;
                }

                own = new TaskCompletionSource<AppendOutcome>(TaskCreationOptions.RunContinuationsAsynchronously);
                _inFlight[batch] = (own.Task, context.LogEnd);
            }

            return decision;
        }
    }

    /// <summary>Records that the batch is in the local log.</summary>
    public void Stored(in ProducerBatch batch, Offset offset)
    {
        copy.Add(batch, offset);
        lock (_gate)
        {
            table.Stored(batch, offset, ProducerClock.ElapsedOf(time));
            Place(batch);
        }
    }

    /// <summary>Records that the local log failed to write the batch. If the store has failed, the batch may be in the log.</summary>
    public void Failed(in ProducerBatch batch, bool mayBeStored = false)
    {
        lock (_gate)
        {
            if (mayBeStored && _unplaced.TryGetValue(batch, out Offset from))
            {
                _uncertainFrom = Offset.Min(_uncertainFrom, from);
            }

            RollBack(batch);
            _ = _unsettled.Add(batch.Stamp.Id);
        }
    }

    /// <summary>Completes an in-flight batch, and gives the same result to the retries that wait for it.</summary>
    public void Finish(in ProducerBatch batch, TaskCompletionSource<AppendOutcome> own, in AppendOutcome outcome)
    {
        lock (_gate)
        {
            _ = _inFlight.Remove(batch);
            if (_unsettled.Count > 0 && !IsUnderWay(batch.Stamp.Id))
            {
                _ = _unsettled.Remove(batch.Stamp.Id);
            }
        }

        own.SetResult(outcome);
    }

    /// <inheritdoc cref="ProducerTable.FindStableEnd"/>
    public Offset FindStableEnd(Offset highWatermark)
    {
        lock (_gate)
        {
            return _unplaced.Values.Aggregate(Offset.Min(table.FindStableEnd(highWatermark), _uncertainFrom), Offset.Min);
        }
    }

    /// <summary>Lowers the high watermark to the oldest batch that the replica's index may not have yet.</summary>
    public Offset FindIndexedEnd(Offset highWatermark)
    {
        lock (_gate)
        {
            return _inFlight.Values.Aggregate(highWatermark, static (end, batch) => Offset.Min(end, batch.From));
        }
    }

    /// <inheritdoc cref="ProducerTable.Describe"/>
    public ProducerSummary[] Describe(bool onlyOpen)
    {
        lock (_gate)
        {
            return table.Describe(onlyOpen, ProducerClock.ElapsedOf(time));
        }
    }

    /// <summary>Removes idle producers, and returns the estimated heap use of the rest.</summary>
    public long RemoveIdle(Offset highWatermark)
    {
        lock (_gate)
        {
            table.RemoveIdle(highWatermark, ProducerClock.ElapsedOf(time), Budget.Retention);
            return table.Bytes;
        }
    }

    private SequenceDecision Validate(in ProducerBatch batch, in SequenceContext context)
    {
        TimeSpan now = ProducerClock.ElapsedOf(time);
        SequenceDecision decision = batch.Marker is { } marker ? table.DecideMarker(marker, now)
            : batch.IsTransactional
                && table.CheckTransaction(batch.Stamp, batch.Count, context.Transaction, context.Duplicates) is { } rejection
                ? new SequenceDecision(rejection)
            : !table.Contains(batch.Stamp.Id)
                && !Budget.TryAdd(table.Count - table.FinishedCount, table.FinishedCount, isFirstTransaction: context.Transaction == 1)
                ? new SequenceDecision(SequenceVerdict.TooManyProducers)
            : table.Decide(batch.Stamp, batch.Count, now, context.TakesUnknown, context.Duplicates);
        if (table.Displaced != _displaced)
        {
            meter.Forgotten(table.Displaced - _displaced);
            _displaced = table.Displaced;
        }

        if (decision.Verdict == SequenceVerdict.Append && batch.Marker is not null)
        {
            _ = _ending.Add(batch.Stamp.Id);
        }
        else if (decision.Verdict == SequenceVerdict.Append && batch.IsTransactional)
        {
            table.Verified(batch.Stamp.Id, context.Transaction);
            _unplaced[batch] = context.LogEnd;
        }

        return decision;
    }

    private void RollBack(in ProducerBatch batch)
    {
        if (batch.Marker is null)
        {
            table.Failed(batch.Stamp, batch.Count);
        }

        Place(batch);
    }

    private void Place(in ProducerBatch batch)
    {
        if (batch.Marker is not null)
        {
            _ = _ending.Remove(batch.Stamp.Id);
        }
        else if (batch.IsTransactional)
        {
            _ = _unplaced.Remove(batch);
        }
    }

    private bool IsUnderWay(ProducerId producer) => _inFlight.Keys.Any(batch => batch.Stamp.Id == producer);
}
