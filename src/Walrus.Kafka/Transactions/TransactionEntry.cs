namespace Walrus.Kafka.Transactions;

/// <summary>
/// A transactional ID in a <see cref="TransactionTable"/>. Most IDs are idle, so the fields that only a transaction needs are allocated on
/// demand.
/// </summary>
internal sealed class TransactionEntry(TransactionState state)
{
    private Activity? _activity;
    private bool _trustsNextOffsets;

    public TransactionState State { get; set; } = state;

    /// <inheritdoc cref="TransactionFamilies.NumberOf"/>
    public required byte Family { get; init; }

    /// <summary>The neighbours in the family's list of idle IDs.</summary>
    public TransactionEntry? Older { get; set; }

    /// <inheritdoc cref="Older"/>
    public TransactionEntry? Newer { get; set; }

    /// <summary>The estimated heap use without the participants, as of the last state change.</summary>
    public int Bytes { get; set; }

    /// <summary>A reading of the <see cref="Coordination.IdleClock"/>.</summary>
    public TimeSpan ChangedAt { get; set; }

    public bool? AwaitsOffsets { get; set; }

    public bool IsCompact => _activity is null;

    public long ParticipantBytes { get => _activity?.ParticipantBytes ?? 0; set => Active.ParticipantBytes = value; }

    /// <summary>The deadline, while the entry has a timer.</summary>
    public TimeSpan Due { get => _activity?.Due ?? default; set => Active.Due = value; }

    /// <summary>
    /// Rejects delayed EndTxn requests. The fence is not persisted, so a new coordinator rejects the first EndTxn and accepts its retry.
    /// </summary>
    public ConnectionFence EndFence { get => Active.EndFence; set => Active.EndFence = value; }

    /// <summary>
    /// Rejects delayed TxnOffsetCommit requests. They need their own fence, because they use the connection to the group coordinator.
    /// </summary>
    public ConnectionFence OffsetsFence { get => Active.OffsetsFence; set => Active.OffsetsFence = value; }

    private Activity Active => _activity ??= new Activity { OffsetsFence = new(default, TrustsNext: _trustsNextOffsets) };

    /// <summary>
    /// Frees the fields of a transaction, unless the next one needs the connection of this one's offsets. The entry must have no timer.
    /// </summary>
    public void Compact()
    {
        if (_activity is { ParticipantBytes: 0, OffsetsFence: var fence } && fence.Current == Guid.Empty && fence.Candidate == Guid.Empty)
        {
            (_activity, _trustsNextOffsets) = (null, fence.TrustsNext);
        }
    }

    private sealed class Activity
    {
        public long ParticipantBytes { get; set; }

        public TimeSpan Due { get; set; }

        public ConnectionFence EndFence { get; set; }

        public ConnectionFence OffsetsFence { get; set; }
    }
}
