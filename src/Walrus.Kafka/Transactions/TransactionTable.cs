using Walrus.Kafka.Coordination;

namespace Walrus.Kafka.Transactions;

/// <summary>
/// The state machine of one transaction coordinator. When a record with <see cref="TransactionState.IsEnding"/> is committed, the caller
/// writes its markers and then calls <see cref="Complete"/>.
/// </summary>
/// <param name="wallClock">
/// Returns the time in Unix milliseconds. Transaction start times are stored with it, so that timeouts survive a coordinator change.
/// </param>
public sealed partial class TransactionTable(Func<long> wallClock) : ICoordinatorTable
{
    /// <summary>
    /// The delay before the CompleteCommit or CompleteAbort state is written to the log. The producer usually starts its next transaction
    /// sooner, which makes that write unnecessary.
    /// </summary>
    private static readonly TimeSpan CompletionDelay = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Entry> _unfinished = new(StringComparer.Ordinal);

    /// <summary>The IDs without an unfinished transaction, longest idle first.</summary>
    private readonly LinkedList<Entry> _idle = [];

    private readonly SortedSet<Entry> _timers =
        new(Comparer<Entry>.Create(static (left, right) => (left.Due, left.Serial).CompareTo((right.Due, right.Serial))));

    private long _serial;
    private long _idChars;

    /// <summary>All transactional IDs.</summary>
    public IEnumerable<TransactionState> All => _entries.Values.Select(static entry => entry.State);

    /// <summary>The transactions that are open or whose markers are being written.</summary>
    public IEnumerable<TransactionState> Unfinished => _unfinished.Values.Select(static entry => entry.State);

    /// <inheritdoc/>
    public TimeSpan? NextDeadline =>
        ((TimeSpan?[])[_timers.Min?.Due, _idle.First?.Value.ChangedAt + KafkaLimits.TransactionalIdExpiration]).Min();

    /// <summary>Returns the state of a transactional ID, or null if it is unknown.</summary>
    public TransactionState? Find(string id) => _entries.GetValueOrDefault(id)?.State;

    /// <inheritdoc/>
    public bool TryApply(ReadOnlyMemory<byte> record, TimeSpan now)
    {
        TransactionRecord? decoded = TransactionRecordCodec.Decode(record);
        if (decoded is not null)
        {
            Apply(decoded, now);
        }

        return decoded is not null;
    }

    /// <inheritdoc/>
    public IEnumerable<ICoordinatorRecord> Snapshot() => _idle.Select(static entry => entry.State).Concat(Unfinished);

    /// <summary>Does nothing. A deleted topic stays a participant, and its marker is skipped.</summary>
    public void ForgetTopics(Func<TopicId, bool> isGone)
    {
    }

    /// <summary>
    /// Aborts the transactions that have timed out, writes the delayed records of completed transactions, and expires idle transactional
    /// IDs.
    /// </summary>
    public void Advance(TimeSpan now, CoordinatorEffects effects)
    {
        while (_timers.Min is { } entry && entry.Due <= now)
        {
            TransactionState state = entry.State;
            Store(state.Phase == TransactionPhase.Ongoing ? Fence(state, state.Producer) : state, now, effects);
        }

        while (_idle.First?.Value is { } oldest && oldest.ChangedAt + KafkaLimits.TransactionalIdExpiration <= now)
        {
            Store(new TransactionalIdExpired(oldest.State.Id), now, effects);
        }
    }

    /// <summary>Records that all markers of a decided transaction are committed.</summary>
    public void Complete(string id, long number, TimeSpan now)
    {
        if (_entries.GetValueOrDefault(id) is { State: { IsEnding: true } state } entry && state.Number == number)
        {
            TransactionPhase phase = state.IsCommitted is true ? TransactionPhase.CompleteCommit : TransactionPhase.CompleteAbort;
            Apply(state with { Phase = phase, Participants = Participant.None }, now);
            SetTimer(entry, now + CompletionDelay);
        }
    }

    /// <summary>
    /// Returns the state that aborts the open transaction and bumps the producer epoch. <paramref name="mayReturn"/> is the producer ID and
    /// epoch that may still request a new epoch afterwards.
    /// </summary>
    private static TransactionState Fence(TransactionState state, ProducerIdentity mayReturn)
    {
        ProducerIdentity next = state.Producer with { Epoch = (short)(state.Producer.Epoch + 1) };
        return state with { Phase = TransactionPhase.PrepareAbort, Producer = next, Marker = next, Previous = mayReturn };
    }

    private void Store(TransactionRecord record, TimeSpan now, CoordinatorEffects effects)
    {
        Apply(record, now);
        effects.Records.Add(record);
    }

    private void Apply(TransactionRecord record, TimeSpan now)
    {
        Entry? entry = _entries.GetValueOrDefault(record.Id);
        if (record is ParticipantsAdded added)
        {
            entry?.State = entry.State with { Participants = entry.State.Participants.Union(added.Participants) };
            return;
        }

        if (entry is not null)
        {
            _idChars -= record.Id.Length;
            _ = _timers.Remove(entry);
            if (!_unfinished.Remove(record.Id))
            {
                _idle.Remove(entry.Place);
            }
        }

        if (record is not TransactionState state)
        {
            _ = _entries.Remove(record.Id);
            return;
        }

        _entries[record.Id] = entry ??= new Entry(state, ++_serial);
        (entry.State, entry.ChangedAt) = (state, now);
        _idChars += record.Id.Length;
        if (!state.IsUnfinished)
        {
            _idle.AddLast(entry.Place);
            return;
        }

        _unfinished[record.Id] = entry;
        if (state.Phase == TransactionPhase.Ongoing)
        {
            // The previous coordinator's clock may differ, so the remaining time is limited to one full timeout.
            double elapsedMs = Math.Clamp((double)wallClock() - state.StartTime, 0, Math.Max(state.Timeout.TotalMilliseconds, 0));
            SetTimer(entry, now + state.Timeout - TimeSpan.FromMilliseconds(elapsedMs));
        }
    }

    private void SetTimer(Entry entry, TimeSpan due)
    {
        _ = _timers.Remove(entry);
        entry.Due = due;
        _ = _timers.Add(entry);
    }

    /// <summary>Expires the longest-idle IDs early, so that the snapshot stays small.</summary>
    private void EnforceLimits(TimeSpan now, CoordinatorEffects effects)
    {
        while ((_entries.Count > KafkaLimits.TransactionalIdsPerCoordinatorMax || _idChars > KafkaLimits.TransactionalIdCharsMax)
            && _idle.Count > 1)
        {
            Store(new TransactionalIdExpired(_idle.First!.Value.State.Id), now, effects);
        }
    }

    private sealed class Entry
    {
        public Entry(TransactionState state, long serial) => (State, Serial, Place) = (state, serial, new LinkedListNode<Entry>(this));

        public TransactionState State { get; set; }

        public long Serial { get; }

        public LinkedListNode<Entry> Place { get; }

        public TimeSpan ChangedAt { get; set; }

        /// <summary>The deadline, while the entry has a timer.</summary>
        public TimeSpan Due { get; set; }

        /// <summary>
        /// Rejects delayed EndTxn requests. The fence is not persisted, so a new coordinator rejects the first EndTxn and accepts its
        /// retry.
        /// </summary>
        public ConnectionFence EndFence { get; set; }

        /// <summary>
        /// Rejects delayed TxnOffsetCommit requests. They need their own fence, because they use the connection to the group coordinator.
        /// </summary>
        public ConnectionFence OffsetsFence { get; set; }
    }
}
