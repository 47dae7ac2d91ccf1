using Walrus.Protocol;

namespace Walrus.Client.Producing;

/// <summary>The producer ID, epoch and sequence numbers of one partition. Not thread-safe.</summary>
internal sealed class ProducerSequence
{
    // The sequence numbers of rejected records that an earlier attempt may have stored.
    private readonly HashSet<int> _skipped = [];
    private SequenceNumber _next;

    /// <summary>Null if a new producer ID is needed.</summary>
    public ProducerGrant? Identity { get; set; }

    /// <summary>Assigns the next <paramref name="count"/> sequence numbers.</summary>
    public ProducerStamp Take(int count)
    {
        ProducerGrant identity = Identity!.Value;
        ProducerStamp stamp = new(identity.Id, identity.Epoch, _next);
        _next += count;
        return stamp;
    }

    /// <summary>Starts again at sequence 0, with a new producer ID.</summary>
    public void Reset() => Restart(null);

    /// <summary>Starts again at sequence 0 in the next epoch, which fences the requests of this one (KIP-360).</summary>
    public void BumpEpoch()
    {
        if (Identity is { Epoch.Value: < short.MaxValue } identity)
        {
            Restart(identity with { Epoch = new ProducerEpoch((short)(identity.Epoch.Value + 1)) });
        }
        else
        {
            Reset();
        }
    }

    /// <summary>Notes a sequence number that will not be sent again.</summary>
    public void Skip(SequenceNumber number) => _ = _skipped.Add(number.Value);

    /// <summary>Notes a stored batch. It proves that all earlier sequence numbers are stored too.</summary>
    public void Stored() => _skipped.Clear();

    /// <summary>Whether an out-of-order error shows that the broker waits for a skipped number, and so has stored no later one.</summary>
    public bool IsStoppedAtSkipped(WalrusException outOfOrder)
    {
        if (!ProducerTexts.TryReadOutOfOrder(outOfOrder.Message, out int expected))
        {
            expected = SequenceNumber.First.Value; // The partition does not know the producer.
        }

        return _skipped.Contains(expected);
    }

    private void Restart(ProducerGrant? identity)
    {
        Identity = identity;
        _next = SequenceNumber.First;
        _skipped.Clear();
    }
}
