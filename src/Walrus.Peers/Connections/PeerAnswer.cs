namespace Walrus.Peers;

/// <summary>
/// The end of a request: expected outcomes, no exceptions. Dispose it when the payload is no longer needed; the payload lies in pooled memory.
/// </summary>
public sealed class PeerAnswer : IDisposable
{
    private PooledPayload _payload;
    private int _isDisposed;

    private PeerAnswer(PeerOutcome outcome) => Outcome = outcome;

    /// <summary>What became of it.</summary>
    public PeerOutcome Outcome { get; }

    /// <summary>True when the handler answered.</summary>
    public bool IsAnswered => Outcome == PeerOutcome.Answered;

    /// <summary>True when the request may have been carried out, now or later, without this node knowing.</summary>
    public bool IsOutcomeUnknown => Outcome is PeerOutcome.TimedOut or PeerOutcome.LinkLost
        || (Outcome == PeerOutcome.Refused && (Code == RefusalCode.HandlerFailed || Code == RefusalCode.Cancelled));

    /// <summary>Of a refusal.</summary>
    public RefusalCode Code { get; private init; }

    /// <summary>For a person: the refusal's words, or the outcome's.</summary>
    public string Text { get; private init; } = "";

    /// <summary>The answer; empty for other outcomes. Valid until <see cref="Dispose"/>.</summary>
    public ReadOnlyMemory<byte> Payload => _payload.Memory;

    /// <summary>Returns the payload's memory.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
        {
            PooledPayload payload = _payload;
            _payload = default;
            payload.Return();
        }
    }

    internal static PeerAnswer Answered(PooledPayload payload) => new(PeerOutcome.Answered) { _payload = payload };

    internal static PeerAnswer Refused(RefusalCode code, string text) => new(PeerOutcome.Refused) { Code = code, Text = text };

    internal static PeerAnswer Without(PeerOutcome outcome) => new(outcome)
    {
        Text = outcome switch
        {
            PeerOutcome.TimedOut => "no answer in time",
            PeerOutcome.LinkLost => "the connection was lost before an answer came",
            PeerOutcome.LinkDown => "there is no connection to the node",
            _ => "the queue to the node is full",
        },
    };
}

/// <summary>What became of a request.</summary>
public enum PeerOutcome
{
    /// <summary>The handler answered.</summary>
    Answered = 0,

    /// <summary>The handler, or the link in its place, refused; the code says why.</summary>
    Refused,

    /// <summary>No answer in time. Whether the request was or will be carried out is unknown.</summary>
    TimedOut,

    /// <summary>The connection ended before an answer came. Whether the request was or will be carried out is unknown.</summary>
    LinkLost,

    /// <summary>There is no connection. Nothing was sent.</summary>
    LinkDown,

    /// <summary>Too many requests, or too many bytes, are on their way. Nothing was sent.</summary>
    QueueFull,
}
