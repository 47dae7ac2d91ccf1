using Walrus.Storage;

namespace Walrus.Cluster.Producers;

/// <summary>
/// A leader's side of its producers: decides and appends as one step, so that the order in the log is the order of the decisions, and remembers the ends of
/// what is under way, for those that ask a second time. Thread-safe.
/// </summary>
internal sealed class LeaderSequences(ProducerTable table, CopyProducers copy, ProducerMeter meter, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(ProducerStamp Stamp, int Count), Task<AppendOutcome>> _underWay = [];

    /// <summary>Producers of which a batch failed while others are under way: which number comes next shows when all have ended.</summary>
    private readonly HashSet<ProducerId> _unsettled = [];

    /// <summary>Those of <see cref="ProducerTable.Displaced"/> that are counted.</summary>
    private int _displaced;

    /// <summary>
    /// Decides. For a batch that is to be appended <paramref name="append"/> is called, which must not wait; when it throws, the batch was not appended. For
    /// one that is under way <paramref name="end"/> is its end (null when it has to wait for others that are), and for one that was appended now what
    /// <see cref="Finish"/> completes.
    /// </summary>
    /// <exception cref="StorageException">From <paramref name="append"/>.</exception>
    public SequenceDecision Decide<TState>(in ProducerStamp stamp, int count, bool takesUnknown, TState state, Action<TState> append, out TaskCompletionSource<AppendOutcome>? own, out Task<AppendOutcome>? end)
    {
        own = null;
        lock (_gate)
        {
            if (_underWay.TryGetValue((stamp, count), out end))
            {
                // Also of one that is in the log and not committed yet, and of one that is on its way there although the batch before it failed: the table
                // would take that for new.
                return new SequenceDecision(SequenceVerdict.UnderWay);
            }

            if (_unsettled.Contains(stamp.Id))
            {
                return new SequenceDecision(SequenceVerdict.UnderWay); // One that was sent behind it may still get in, and it must not follow that.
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
                _underWay[(stamp, count)] = own.Task;
            }

            return decision;
        }
    }

    /// <summary>The local log has the batch.</summary>
    public void Stored(in ProducerStamp stamp, int count, Offset offset)
    {
        copy.Add(stamp, count, offset);
        lock (_gate)
        {
            table.Stored(stamp, count, offset, ProducerClock.ElapsedOf(time));
        }
    }

    /// <summary>The local log has refused it.</summary>
    public void Failed(in ProducerStamp stamp, int count)
    {
        lock (_gate)
        {
            table.Failed(stamp, count);
            _ = _unsettled.Add(stamp.Id);
        }
    }

    /// <summary>What was appended has come to its end.</summary>
    public void Finish(in ProducerStamp stamp, int count, TaskCompletionSource<AppendOutcome> own, in AppendOutcome outcome)
    {
        lock (_gate)
        {
            _ = _underWay.Remove((stamp, count));
            if (_unsettled.Count > 0 && !IsUnderWay(stamp.Id))
            {
                _ = _unsettled.Remove(stamp.Id);
            }
        }

        own.SetResult(outcome);
    }

    private bool IsUnderWay(ProducerId producer) => _underWay.Keys.Any(batch => batch.Stamp.Id == producer);
}
