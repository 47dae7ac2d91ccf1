namespace Walrus.Client;

internal enum DeliveryOutcome
{
    Accept,
    Release,
    Reject,

    /// <summary>The handler has thrown an exception.</summary>
    Fail,

    /// <summary>The application is stopping.</summary>
    Cancel,
}

/// <summary>How a handler ended a delivery. <paramref name="Error"/> is the type of its exception.</summary>
internal sealed record HandlerResult(DeliveryOutcome Outcome, string? Message = null, string? Error = null)
{
    public string? StackTrace { get; init; }

    /// <summary>For a release: the delay that replaces the group's backoff, or null.</summary>
    public TimeSpan? Delay { get; init; }
}

/// <summary>Holds the first result of one delivery. Later results are ignored. Thread-safe.</summary>
internal sealed class HandlerDecision
{
    private HandlerResult? _made;

    public HandlerResult? Made => Volatile.Read(ref _made);

    public bool TryMake(DeliveryOutcome outcome, string? message = null, string? error = null) =>
        TryMake(new HandlerResult(outcome, message, error));

    public bool TryMake(HandlerResult result) => Interlocked.CompareExchange(ref _made, result, null) is null;
}
