namespace Walrus.Cli.Import;

/// <summary>The result of comparing sent lines with the topic.</summary>
internal enum ReconcileOutcome
{
    /// <summary>Every line compared is in the topic.</summary>
    AllPresent,

    /// <summary>Only the first <see cref="Reconciliation.Present"/> lines were stored.</summary>
    TopicEnded,

    /// <summary>The topic holds a different record where a line is expected, so another producer is writing to the topic.</summary>
    OtherEntry,

    /// <summary>The topic ends before a line that the broker had acknowledged.</summary>
    AcknowledgedMissing,
}

/// <summary>
/// Compares a batch whose outcome is unknown with the topic's records, to find how many of its lines were stored. With a single writer, the
/// stored lines are a prefix of the batch.
/// </summary>
internal sealed class Reconciliation
{
    private readonly LineBatch _batch;
    private readonly int _acknowledged;
    private bool _other;

    /// <summary>
    /// Starts comparing at line <paramref name="first"/>. The first <paramref name="acknowledged"/> lines must be in the topic.
    /// </summary>
    public Reconciliation(LineBatch batch, int first, int acknowledged)
    {
        _batch = batch;
        _acknowledged = acknowledged;
        Present = first;
    }

    /// <summary>The number of leading lines of the batch that are in the topic.</summary>
    public int Present { get; private set; }

    /// <summary>True when no further entry can change the outcome.</summary>
    public bool IsDecided => _other || Present == _batch.Count;

    /// <summary>Compares the topic's next record with the next expected line of the batch.</summary>
    public void Observe(ReadOnlySpan<byte> entry)
    {
        if (IsDecided)
        {
            return;
        }

        if (entry.SequenceEqual(_batch[Present].Span))
        {
            Present++;
        }
        else
        {
            _other = true;
        }
    }

    /// <summary>The result of the comparison. Valid once the topic has been read to its end, or <see cref="IsDecided"/> is true.</summary>
    public ReconcileOutcome Outcome
    {
        get
        {
            if (_other)
            {
                return ReconcileOutcome.OtherEntry;
            }

            if (Present == _batch.Count)
            {
                return ReconcileOutcome.AllPresent;
            }

            return Present < _acknowledged ? ReconcileOutcome.AcknowledgedMissing : ReconcileOutcome.TopicEnded;
        }
    }
}
