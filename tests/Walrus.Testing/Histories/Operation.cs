namespace Walrus.Testing.Histories;

/// <summary>The kind of a request.</summary>
public enum OperationKind
{
    /// <summary>PUT or PRODUCE of one record.</summary>
    Append = 0,

    /// <summary>FETCH of one or more consecutive records by offset. It moves no cursor.</summary>
    Read = 1,

    /// <summary>GET of the shared cursor's next record.</summary>
    Take = 2,

    /// <summary>RECEIVE or TAKE of records for a consumer group.</summary>
    Receive = 3,

    /// <summary>ACK or RELEASE of one received record.</summary>
    Settle = 4,
}

/// <summary>The outcome that the client observed.</summary>
public enum OperationOutcome
{
    /// <summary>
    /// No response, a lost connection, or "outcome unknown". The request may have taken effect, may do so later, or never.
    /// </summary>
    Unknown = 0,

    /// <summary>The request succeeded.</summary>
    Done = 1,

    /// <summary>No record was available, and the position did not move.</summary>
    Empty = 2,

    /// <summary>The request definitely had no effect, and never will.</summary>
    NotDone = 3,
}

/// <summary>A record that a consumer group delivered.</summary>
/// <param name="Partition">The record's partition.</param>
/// <param name="Offset">The record's offset.</param>
/// <param name="Count">How often the group's current owner has delivered it, including this time.</param>
/// <param name="Value">The record's value.</param>
public sealed record GivenEntry(int Partition, long Offset, int Count, string Value);

/// <summary>One request of one client, with its times and its response.</summary>
public sealed record Operation
{
    /// <summary>The value of <see cref="Ended"/> while there is no response.</summary>
    public const long Never = long.MaxValue;

    /// <summary>Its position in the order of recording. Identifies it in messages.</summary>
    public required int Number { get; init; }

    /// <summary>The client's name, for messages.</summary>
    public required string Client { get; init; }

    /// <summary>The kind of request.</summary>
    public required OperationKind Kind { get; init; }

    /// <summary>Append and read: the partition. Null for an append whose partition the cluster chose and did not report.</summary>
    public int? Partition { get; init; }

    /// <summary>Append: the acknowledged offset, if one was reported. Read: the first requested offset.</summary>
    public long? Offset { get; init; }

    /// <summary>Append: the unique value. Take: the delivered value. Read: the returned values, in order. Otherwise empty.</summary>
    public IReadOnlyList<string> Values { get; init; } = [];

    /// <summary>Read: whether the response reported the log end after the last of <see cref="Values"/>.</summary>
    public bool SaidEnd { get; init; }

    /// <summary>Receive and settle: the consumer group.</summary>
    public string? Group { get; init; }

    /// <summary>Receive: the delivered records. Settle: the one record that it settles.</summary>
    public IReadOnlyList<GivenEntry> Given { get; init; } = [];

    /// <summary>Receive: the most records that the request can return.</summary>
    public int GivenMax { get; init; }

    /// <summary>Receive: an earlier attempt, whose response was lost, may have received as many records.</summary>
    public bool MayBeRepeated { get; init; }

    /// <summary>Receive: how long the client holds the records, in the clock's ticks. Null for TAKE, which completes them.</summary>
    public long? Visibility { get; init; }

    /// <summary>Settle: true for an acknowledgement, and false for a release.</summary>
    public bool IsAcknowledgement { get; init; }

    /// <summary>The time just before the request was sent.</summary>
    public required long Started { get; init; }

    /// <summary>The time just after the response arrived, or <see cref="Never"/>.</summary>
    public long Ended { get; init; } = Never;

    /// <summary>The outcome that the client observed.</summary>
    public OperationOutcome Outcome { get; init; }

    /// <summary>Read: the log end that the response reported, if any.</summary>
    public long? End => SaidEnd ? Offset + Values.Count : null;
}
