using Walrus.Kafka.Coordination;

namespace Walrus.Kafka.Transactions;

/// <summary>The context of a request to the transaction coordinator.</summary>
/// <param name="Now">The monotonic time.</param>
/// <param name="Effects">Receives the records to store.</param>
/// <param name="Connection">Identifies the client's connection, for <see cref="ConnectionFence.Check"/>.</param>
/// <param name="UnusedId">A new producer ID, for a request repeated after <see cref="TransactionResult.NeedsProducerId"/>.</param>
public readonly record struct TransactionCall(TimeSpan Now, CoordinatorEffects Effects, Guid Connection = default, long? UnusedId = null);

/// <content>
/// The request handlers. They return CONCURRENT_TRANSACTIONS if the request must wait until the previous transaction's markers are written.
/// </content>
public sealed partial class TransactionTable
{
    /// <summary>
    /// The epoch that is never given to a producer. It is reserved so that a marker can fence any producer with a higher epoch.
    /// </summary>
    private const short ExhaustedEpoch = short.MaxValue;

    private static readonly TransactionResult Concurrent = new(KafkaError.ConcurrentTransactions);
    private static readonly TransactionResult InvalidState = new(KafkaError.InvalidTxnState);
    private static readonly TransactionResult Fenced = new(KafkaError.ProducerFenced);
    private static readonly TransactionResult RepeatOnThisConnection = new(KafkaError.CoordinatorLoading);

    /// <summary>
    /// Handles InitProducerId: aborts the open transaction, and assigns the transactional ID to the caller with a higher epoch.
    /// </summary>
    public TransactionResult Initialize(string id, TimeSpan timeout, ProducerIdentity claimed, in TransactionCall call)
    {
        if (timeout <= TimeSpan.Zero || timeout > TimeoutMax)
        {
            return new TransactionResult(KafkaError.InvalidTransactionTimeout);
        }

        TransactionState? state = Find(id);
        if (state is null && !TryMakeRoomFor(id, call))
        {
            return new TransactionResult(KafkaError.PolicyViolation);
        }

        bool isRunning = claimed != ProducerIdentity.None;
        if (state is not null && isRunning && claimed != state.Producer && claimed != state.Previous)
        {
            return Fenced;
        }

        if (state is { IsUnfinished: true })
        {
            if (state.Phase == TransactionPhase.Ongoing)
            {
                Store(Fence(state, claimed), call.Now, call.Effects);
            }

            return Concurrent;
        }

        bool isRetry = isRunning && state is { Phase: TransactionPhase.Empty } && claimed == state.Previous;
        if (!isRetry)
        {
            if (Successor(state?.Producer, call) is not { } next)
            {
                return TransactionResult.NeedsProducerId;
            }

            // A claim to an unknown ID cannot identify a retry: every @platformatic/kafka producer claims producer 0.
            ProducerIdentity previous = state is null ? ProducerIdentity.None : claimed;
            state = new TransactionState(id, next, timeout) { Previous = previous, Number = state?.Number ?? 0 };
            Store(state, call.Now, call.Effects);
        }

        _entries[id].OffsetsFence = new(default, TrustsNext: true);
        _entries[id].Compact();
        return Success(state!);
    }

    /// <summary>Adds partitions or groups to the producer's transaction, and starts it if necessary.</summary>
    public TransactionResult Add(string id, ProducerIdentity producer, IReadOnlyList<Participant> participants, in TransactionCall call)
    {
        if ((Check(id, producer, out TransactionEntry entry) ?? (entry.State.IsEnding ? Concurrent : null)) is { } error)
        {
            return error;
        }

        TransactionState state = entry.State;
        Participant[] added = [.. participants.Where(participant => !state.Participants.Contains(participant)).Distinct()];
        if (state.Participants.Count + added.Length > KafkaLimits.TransactionPartitionsMax
            || (added.Any(IsGroup) && state.Participants.Concat(added).Count(IsGroup) > KafkaLimits.TransactionGroupsMax))
        {
            return new TransactionResult(KafkaError.InvalidRequest);
        }

        if (added.Length > 0 && !MayGrow(BytesOf(added), entry.Bytes + entry.ParticipantBytes, isTransient: true))
        {
            return new TransactionResult(KafkaError.CoordinatorLoading); // Clients retry, and other transactions end meanwhile.
        }

        entry.EndFence = new ConnectionFence(call.Connection);
        entry.AwaitsOffsets = participants.Any(IsGroup) ? true : entry.AwaitsOffsets;
        if (state.Phase != TransactionPhase.Ongoing)
        {
            TransactionState started = new(id, producer, state.Timeout)
            {
                Phase = TransactionPhase.Ongoing,
                Number = state.Number + 1,
                StartTime = wallClock(),
                Participants = Participant.None.Union(added),
            };
            Store(started, call.Now, call.Effects);
        }
        else if (added.Length > 0)
        {
            Store(new ParticipantsAdded(id, added), call.Now, call.Effects);
        }

        return Success(entry.State);

        static bool IsGroup(Participant participant) => participant.Group is not null;
    }

    /// <summary>
    /// Checks that a partition or group is part of the producer's ongoing transaction. Called before the partition or group stores the
    /// transaction's records or offsets.
    /// </summary>
    public TransactionResult Verify(string id, ProducerIdentity producer, Participant participant, in TransactionCall call)
    {
        if (Check(id, producer, out TransactionEntry entry) is { } error)
        {
            return error;
        }

        if (entry.State.Phase != TransactionPhase.Ongoing || !entry.State.Participants.Contains(participant))
        {
            return InvalidState;
        }

        bool isAccepted = true;
        if (participant.Group is not null)
        {
            (entry.OffsetsFence, isAccepted) = entry.OffsetsFence.Check(call.Connection);
            entry.AwaitsOffsets = !isAccepted;
        }

        return isAccepted ? Success(entry.State) : RepeatOnThisConnection;
    }

    /// <summary>Handles EndTxn. Success means that the outcome is decided. The markers may not have been written yet.</summary>
    public TransactionResult End(EndTxnRequest request, in TransactionCall call)
    {
        if (request.BumpsEpoch && Find(request.TransactionalId) is { IsCommitted: not null } ended && request.Producer == ended.Previous
            && request.Producer != ProducerIdentity.None)
        {
            return RepeatEnd(ended, request, call);
        }

        if (Check(request.TransactionalId, request.Producer, out TransactionEntry entry) is { } error)
        {
            return error;
        }

        TransactionState state = entry.State;
        bool isOngoing = state.Phase == TransactionPhase.Ongoing;
        TransactionState decided = state with
        {
            Phase = request.IsCommit ? TransactionPhase.PrepareCommit : TransactionPhase.PrepareAbort,
            Marker = state.Producer,
        };
        if (!request.BumpsEpoch)
        {
            if (!isOngoing)
            {
                return state.IsCommitted == request.IsCommit ? Success(state) : InvalidState;
            }

            (entry.EndFence, bool isAccepted) = entry.EndFence.Check(call.Connection);
            return isAccepted ? Decide(decided, call) : RepeatOnThisConnection;
        }

        // A producer may abort even if no transaction is open, because it cannot know whether its failed Produce request started a
        // transaction.
        return state.IsEnding ? Concurrent
            : !isOngoing && request.IsCommit ? InvalidState
            : Successor(state.Producer, call) is not { } next ? TransactionResult.NeedsProducerId
            : Decide(decided with { Producer = next, Previous = state.Producer, Marker = Fence(state, default).Marker }, call);
    }

    private static TransactionResult Success(TransactionState state) =>
        new(KafkaError.None) { Producer = state.Producer, Number = state.Number };

    /// <summary>
    /// Returns the producer with its next epoch. If there is no producer or its epochs are exhausted, returns the call's <c>UnusedId</c>
    /// with epoch 0. Returns null if <c>UnusedId</c> is needed but missing.
    /// </summary>
    private static ProducerIdentity? Successor(ProducerIdentity? producer, in TransactionCall call) =>
        producer is { Epoch: < ExhaustedEpoch - 1 } current ? current with { Epoch = (short)(current.Epoch + 1) }
        : call.UnusedId is { } id ? new ProducerIdentity(id, 0)
        : null;

    private TransactionResult Decide(TransactionState decided, in TransactionCall call)
    {
        Store(decided, call.Now, call.Effects);
        return Success(decided);
    }

    /// <summary>
    /// Handles an EndTxn that carries the producer's previous epoch. Either it is a retry, or the transaction has timed out and the
    /// coordinator has bumped the epoch.
    /// </summary>
    private TransactionResult RepeatEnd(TransactionState state, EndTxnRequest request, in TransactionCall call) =>
        state.IsCommitted != request.IsCommit ? (request.IsCommit ? Fenced : InvalidState)
        : state.Producer.Epoch != ExhaustedEpoch ? Success(state)
        : state.IsEnding ? Concurrent
        : Successor(state.Producer, call) is { } next ? Decide(state with { Producer = next }, call)
        : TransactionResult.NeedsProducerId;

    /// <summary>
    /// Returns an error if the producer does not own the transactional ID. Otherwise returns null and sets <paramref name="entry"/>.
    /// </summary>
    private TransactionResult? Check(string id, ProducerIdentity producer, out TransactionEntry entry) =>
        !_entries.TryGetValue(id, out entry!) || (producer.Id != entry.State.Producer.Id && producer.Id != entry.State.Marker.Id)
            ? new TransactionResult(KafkaError.InvalidProducerIdMapping)
        : producer != entry.State.Producer || producer.Epoch == ExhaustedEpoch ? Fenced
        : null;
}
