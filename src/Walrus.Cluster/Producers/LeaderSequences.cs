using Walrus.Storage;

namespace Walrus.Cluster.Producers;

/// <summary>
/// Sequence validation on a segment leader. Validation and append are atomic, so log order matches validation order. A retry of an
/// in-flight batch shares the original's result. Thread-safe.
/// </summary>
internal sealed class LeaderSequences(ProducerTable table, ReplicaProducers copy, ProducerMeter meter, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(ProducerStamp Stamp, int Count), Task<AppendOutcome>> _inFlight = [];

    /// <summary>
    /// Producers with a failed batch and others still in flight. Their next sequence number is unknown until all have finished.
    /// </summary>
    private readonly HashSet<ProducerId> _unsettled = [];

    /// <summary>How many producers evicted from the full producer table have already been counted in the metrics.</summary>
    private int _displaced;

    /// <summary>
    /// Checks an idempotent batch's sequence number and, if it is the next one, calls <paramref name="append"/>, which must not block. If
    /// that call throws, nothing was appended. For an appended batch, <paramref name="own"/> is the completion source that the caller must
    /// later pass to <see cref="Finish"/>. For a retry of a batch in flight, <paramref name="end"/> is the original's pending result. Both
    /// are null otherwise.
    /// </summary>
    public SequenceDecision Decide<TState>(
        in ProducerStamp stamp,
        int count,
        bool takesUnknown,
        TState state,
        Action<TState> append,
        out TaskCompletionSource<AppendOutcome>? own,
        out Task<AppendOutcome>? end)
    {
        own = null;
        lock (_gate)
        {
            if (_inFlight.TryGetValue((stamp, count), out end))
            {
                // Checked before the table, which does not know commit status and forgets in-flight batches after a failure.
                return new SequenceDecision(SequenceVerdict.UnderWay);
            }

            if (_unsettled.Contains(stamp.Id))
            {
                // A later batch may still be stored, and this batch must not be appended after it.
                return new SequenceDecision(SequenceVerdict.UnderWay);
            }

            SequenceDecision decision = table.Decide(stamp, count, ProducerClock.ElapsedOf(time), takesUnknown);
            if (table.Displaced != _displaced)
            {
                meter.Forgotten(table.Displaced - _displaced);
                _displaced = table.Displaced;
            }

            if (decision.Verdict == SequenceVerdict.Append)
            {
                try
                {
                    append(state);
                }
                catch
                {
                    table.Failed(stamp, count);
                    throw;
                }

                own = new TaskCompletionSource<AppendOutcome>(TaskCreationOptions.RunContinuationsAsynchronously);
                _inFlight[(stamp, count)] = own.Task;
            }

            return decision;
        }
    }

    /// <summary>Records that the batch is in the local log.</summary>
    public void Stored(in ProducerStamp stamp, int count, Offset offset)
    {
        copy.Add(stamp, count, offset);
        lock (_gate)
        {
            table.Stored(stamp, count, offset, ProducerClock.ElapsedOf(time));
        }
    }

    /// <summary>Records that the local log rejected the batch.</summary>
    public void Failed(in ProducerStamp stamp, int count)
    {
        lock (_gate)
        {
            table.Failed(stamp, count);
            _ = _unsettled.Add(stamp.Id);
        }
    }

    /// <summary>Completes an in-flight batch and its waiting duplicates.</summary>
    public void Finish(in ProducerStamp stamp, int count, TaskCompletionSource<AppendOutcome> own, in AppendOutcome outcome)
    {
        lock (_gate)
        {
            _ = _inFlight.Remove((stamp, count));
            if (_unsettled.Count > 0 && !IsUnderWay(stamp.Id))
            {
                _ = _unsettled.Remove(stamp.Id);
            }
        }

        own.SetResult(outcome);
    }

    private bool IsUnderWay(ProducerId producer) => _inFlight.Keys.Any(batch => batch.Stamp.Id == producer);
}
