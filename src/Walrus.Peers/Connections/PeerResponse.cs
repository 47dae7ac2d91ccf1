namespace Walrus.Peers;

/// <summary>
/// The result of a request to another node. Transport failures are reported in <see cref="Outcome"/>, not thrown. Dispose the result to
/// return its payload buffer to the pool.
/// </summary>
public sealed class PeerResponse : IDisposable
{
    private PooledPayload _payload;
    private int _isDisposed;

    private PeerResponse(PeerOutcome outcome) => Outcome = outcome;

    /// <summary>The outcome of the request.</summary>
    public PeerOutcome Outcome { get; }

    /// <summary>True if the handler returned a response.</summary>
    public bool IsAnswered => Outcome == PeerOutcome.Answered;

    /// <summary>True if the request may have been executed, or may still be, although no response arrived.</summary>
    public bool IsOutcomeUnknown => Outcome is PeerOutcome.TimedOut or PeerOutcome.LinkLost
        || (Outcome == PeerOutcome.Refused && (Code == PeerErrorCode.HandlerFailed || Code == PeerErrorCode.Cancelled));

    /// <summary>The error code, if the request was rejected.</summary>
    public PeerErrorCode Code { get; private init; }

    /// <summary>A human-readable description of the failure.</summary>
    public string Text { get; private init; } = "";

    /// <summary>The response, or empty after a failure. Valid until <see cref="Dispose"/>.</summary>
    public ReadOnlyMemory<byte> Payload => _payload.Memory;

    /// <summary>Returns the payload buffer to the pool.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
        {
            PooledPayload payload = _payload;
            _payload = default;
            payload.Return();
        }
    }

    internal static PeerResponse Answered(PooledPayload payload) => new(PeerOutcome.Answered) { _payload = payload };

    internal static PeerResponse Rejected(PeerErrorCode code, string text) => new(PeerOutcome.Refused) { Code = code, Text = text };

    internal static PeerResponse Without(PeerOutcome outcome) => new(outcome)
    {
        Text = outcome switch
        {
            PeerOutcome.TimedOut => "the request timed out",
            PeerOutcome.LinkLost => "the connection was lost before the response arrived",
            PeerOutcome.LinkDown => "there is no connection to the node",
            _ => "the send queue for the target node is full",
        },
    };
}

/// <summary>The outcome of a peer request.</summary>
public enum PeerOutcome
{
    /// <summary>The handler returned a response.</summary>
    Answered = 0,

    /// <summary>The handler or the remote transport returned an error code.</summary>
    Refused,

    /// <summary>No response arrived in time. The request may have been executed.</summary>
    TimedOut,

    /// <summary>The connection closed before the response. The request may have been executed.</summary>
    LinkLost,

    /// <summary>There is no connection. Nothing was sent.</summary>
    LinkDown,

    /// <summary>Too many requests or bytes are in flight. Nothing was sent.</summary>
    QueueFull,
}
