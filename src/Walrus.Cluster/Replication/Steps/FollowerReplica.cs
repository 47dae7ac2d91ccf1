namespace Walrus.Cluster.Replication;

/// <summary>What a follower does with a message.</summary>
internal enum TakeOutcome
{
    /// <summary>
    /// The entries are to be appended now, before any other message; <see cref="FollowerReplica.Stored"/> or <see cref="FollowerReplica.Failed"/> follows.
    /// </summary>
    Append = 0,

    /// <summary>Nothing is to be appended; the answer goes out.</summary>
    Answer = 1,

    /// <summary>Nothing at all: an append before it has just failed, and the answer to that says all.</summary>
    Drop = 2,
}

/// <summary>A leader's message, without its bytes.</summary>
/// <param name="From">The sender.</param>
/// <param name="Epoch">In which epoch it writes.</param>
/// <param name="Attempt">To be echoed.</param>
/// <param name="Base">Where its entries begin.</param>
/// <param name="Next">Where they end; <paramref name="Base"/> when there are none.</param>
/// <param name="Committed">What is committed, by the leader.</param>
internal readonly record struct LeaderMessage(NodeLife From, SegmentEpoch Epoch, long Attempt, Offset Base, Offset Next, Offset Committed);

/// <summary>
/// A follower's side of one segment (docs/cluster.md, "Replication"), pure: accepts its leader's batches in order unless it is fenced, and reports its end. Not
/// thread-safe.
/// </summary>
/// <param name="leader">The segment's.</param>
/// <param name="epoch">The segment's.</param>
/// <param name="start">The segment's base.</param>
/// <param name="end">Where the copy ends; all of it is durable.</param>
internal sealed class FollowerReplica(NodeLife leader, SegmentEpoch epoch, Offset start, Offset end)
{
    private int _underWay;
    private bool _isBroken;
    private FollowerFate _fate;
    private long _attempt;

    /// <summary>The only node whose messages are accepted.</summary>
    public NodeLife Leader { get; } = leader;

    /// <summary>In which epoch.</summary>
    public SegmentEpoch Epoch { get; } = epoch;

    /// <summary>Where the next message has to begin: behind what was taken, stored or not.</summary>
    public Offset Expected { get; private set; } = end;

    /// <summary>Past the last entry that is stored durably.</summary>
    public Offset Durable { get; private set; } = end;

    /// <summary>What the leader said is committed. Readers get no more than is stored, too.</summary>
    public Offset Committed { get; private set; } = start;

    /// <summary>The highest epoch that was promised to a coordinator; 0 for none.</summary>
    public SegmentEpoch Promised { get; private set; }

    /// <summary>Whether nothing is taken any more.</summary>
    public bool IsSealed { get; private set; }

    /// <summary>Whether there is something to answer.</summary>
    public bool OwesAnswer { get; private set; }

    /// <summary>Refuses the leader from here on, for a coordinator.</summary>
    public void Seal(SegmentEpoch promised)
    {
        IsSealed = true;
        Promised = promised > Promised ? promised : Promised;
    }

    /// <summary>Decides what to do with a message.</summary>
    public TakeOutcome Take(in LeaderMessage message)
    {
        if (message.From != Leader || message.Epoch != Epoch)
        {
            // A late message of another leader: the answer is for its sender, and must not look like one to the present leader.
            return TakeOutcome.Drop;
        }

        if (IsSealed)
        {
            return Owe(FollowerFate.Sealed, message.Attempt);
        }

        Committed = Offset.Max(Committed, message.Committed);
        if (_isBroken)
        {
            return TakeOutcome.Drop;
        }

        if (message.Next == message.Base ? message.Base == Expected : message.Next <= Expected)
        {
            return Owe(FollowerFate.Taken, message.Attempt);
        }

        if (message.Base != Expected)
        {
            return Owe(FollowerFate.OffsetMismatch, message.Attempt);
        }

        _attempt = Math.Max(_attempt, message.Attempt);
        Expected = message.Next;
        _underWay++;
        return TakeOutcome.Append;
    }

    /// <summary>The entries up to <paramref name="end"/> are durable.</summary>
    public void Stored(Offset end)
    {
        _underWay--;
        Durable = Offset.Max(Durable, end);
        if (_isBroken)
        {
            Mend();
        }
        else
        {
            _ = Owe(FollowerFate.Taken, _attempt);
        }
    }

    /// <summary>An append was not carried out, and so none behind it. Everything is dropped until they have all come back.</summary>
    public void Failed()
    {
        _underWay--;
        _isBroken = true;
        Mend();
    }

    /// <summary>The answer to send; nothing is owed then.</summary>
    public FollowerAnswer TakeAnswer()
    {
        OwesAnswer = false;
        FollowerAnswer answer = new(_fate, _attempt, Durable, Expected, Promised);
        _fate = FollowerFate.Taken;
        return answer;
    }

    private void Mend()
    {
        if (_underWay == 0)
        {
            _isBroken = false;
            Expected = Durable;
            _ = Owe(FollowerFate.NoRoom, _attempt);
        }
    }

    /// <summary>One answer says all: of several that are owed the newest attempt's, and of those the one that is not good news.</summary>
    private TakeOutcome Owe(FollowerFate fate, long attempt)
    {
        if (attempt > _attempt || !OwesAnswer)
        {
            _fate = FollowerFate.Taken;
        }

        if (attempt >= _attempt && fate != FollowerFate.Taken)
        {
            _fate = fate;
        }

        _attempt = Math.Max(_attempt, attempt);
        OwesAnswer = true;
        return TakeOutcome.Answer;
    }
}
