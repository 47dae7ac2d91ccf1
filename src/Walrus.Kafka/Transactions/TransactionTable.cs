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
    /// <summary>The heap use of an idle ID, without its text.</summary>
    private const int IdBytes = 216;

    /// <summary>What an ID needs in addition while it is not compact, including its timer.</summary>
    private const int ActivityBytes = 264;

    private const int BytesPerParticipant = 80;

    /// <summary>
    /// The delay before the CompleteCommit or CompleteAbort state is written to the log. The producer usually starts its next transaction
    /// sooner, which makes that write unnecessary.
    /// </summary>
    private static readonly TimeSpan CompletionDelay = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, TransactionEntry> _entries = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TransactionEntry> _unfinished = new(StringComparer.Ordinal);
    private readonly TransactionFamilies _families = new();

    private readonly SortedSet<TransactionEntry> _timers = new(Comparer<TransactionEntry>.Create(static (left, right) =>
        left.Due != right.Due ? left.Due.CompareTo(right.Due) : string.CompareOrdinal(left.State.Id, right.State.Id)));

    /// <summary>Limits the memory of the transactional IDs. Replay does not use it.</summary>
    public GrowthCheck MayGrow { get; init; } = static (_, _, _) => true;

    /// <summary>The longest timeout that a producer may request. A stored ID keeps its timeout, even if that is longer.</summary>
    public TimeSpan TimeoutMax { get; init; } = ProducerLimits.TransactionTimeoutMax;

    /// <inheritdoc/>
    public long Bytes { get; private set; }

    /// <inheritdoc/>
    public long TransientBytes { get; private set; }

    /// <summary>All transactional IDs.</summary>
    public IEnumerable<TransactionState> All => _entries.Values.Select(static entry => entry.State);

    /// <summary>The transactions that are open or whose markers are being written.</summary>
    public IEnumerable<TransactionState> Unfinished => _unfinished.Values.Select(static entry => entry.State);

    /// <inheritdoc/>
    public TimeSpan? NextDeadline => ((TimeSpan?[])[_timers.Min?.Due, _families.IdleCount > 0 ? _checkAt : null]).Min();

    /// <summary>Returns the state of a transactional ID, or null if it is unknown.</summary>
    public TransactionState? Find(string id) => _entries.GetValueOrDefault(id)?.State;

    /// <summary>True between a producer's AddOffsetsToTxn and its TxnOffsetCommit. Null if this coordinator has seen neither.</summary>
    public bool? AwaitsOffsets(string id) => _entries.GetValueOrDefault(id)?.AwaitsOffsets;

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
    public IEnumerable<ICoordinatorRecord> Snapshot() => SnapshotOfIdle().Concat(Unfinished);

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

        if (_checkAt <= now && _families.IdleCount > 0)
        {
            CheckExpiry(now, effects);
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
        if (record is TransactionTimePassed passed)
        {
            _clock.Replay(passed.Elapsed, now);
            return;
        }

        TransactionEntry? entry = _entries.GetValueOrDefault(record.Id);
        if (record is ParticipantsAdded added)
        {
            if (entry is not null)
            {
                entry.State = entry.State with { Participants = entry.State.Participants.Union(added.Participants) };
                CountParticipants(entry, BytesOf(added.Participants));
            }

            return;
        }

        if (entry is not null)
        {
            Bytes -= entry.Bytes;
            CountParticipants(entry, -entry.ParticipantBytes);
            _ = _timers.Remove(entry);
            _ = _unfinished.Remove(record.Id);
            _families.Remove(entry);
        }

        if (record is TransactionState state)
        {
            _entries[record.Id] = entry ??= new TransactionEntry(state) { Family = TransactionFamilies.NumberOf(record.Id) };
            SetState(entry, state, now);
        }
        else
        {
            _ = _entries.Remove(record.Id);
        }
    }

    private void SetState(TransactionEntry entry, TransactionState state, TimeSpan now)
    {
        // The state shares the ID's text with the dictionary key.
        (entry.State, entry.ChangedAt) = (state with { Id = entry.State.Id }, _clock.Read(now));
        CountParticipants(entry, BytesOf(state.Participants));
        if (state.IsUnfinished)
        {
            _unfinished[entry.State.Id] = entry;
        }
        else
        {
            entry.Compact();
        }

        if (state.Phase == TransactionPhase.Ongoing)
        {
            // The previous coordinator's clock may differ, so the remaining time is limited to one full timeout.
            double elapsedMs = Math.Clamp((double)wallClock() - state.StartTime, 0, Math.Max(state.Timeout.TotalMilliseconds, 0));
            SetTimer(entry, now + state.Timeout - TimeSpan.FromMilliseconds(elapsedMs));
        }

        entry.Bytes = BytesOf(state.Id) + (entry.IsCompact ? 0 : ActivityBytes);
        Bytes += entry.Bytes;
        _families.Add(entry);
    }

    private void SetTimer(TransactionEntry entry, TimeSpan due)
    {
        _ = _timers.Remove(entry);
        entry.Due = due;
        _ = _timers.Add(entry);
    }

    private static int BytesOf(string id) => IdBytes + (int)StateSizes.Of(id);

    private static long BytesOf(IReadOnlyList<Participant> participants)
    {
        // The enumerator of an immutable set costs more than a few lookups.
        long bytes = 0;
        for (int index = 0; index < participants.Count; index++)
        {
            bytes += BytesPerParticipant + StateSizes.Of(participants[index].Group);
        }

        return bytes;
    }

    private void CountParticipants(TransactionEntry entry, long bytes)
    {
        Bytes += bytes;
        TransientBytes += bytes;
        entry.ParticipantBytes += bytes;
    }
}
