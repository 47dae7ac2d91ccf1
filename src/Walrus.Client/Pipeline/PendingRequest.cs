using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// A request of one or more frames. It is queued, then in flight, then settled (its result is final). All members except
/// <see cref="Publish"/> run under the <see cref="RequestQueue"/> lock.
/// </summary>
/// <remarks>
/// A request that is cancelled or times out in flight stays in the queue as a placeholder, because responses are matched to requests by
/// order. The queue owns a request until it is settled and dequeued.
/// </remarks>
internal abstract class PendingRequest
{
    public RequestKind Kind { get; protected set; }

    /// <summary>The topic; <c>default</c> for requests without one.</summary>
    public TopicName Topic { get; protected set; }

    /// <summary>The clock timestamp at which the request times out.</summary>
    public long Deadline { get; set; }

    public CancellationToken CancellationToken { get; private set; }

    /// <summary>
    /// True once the request has its final result. It stays true while the object is in the pool, so that a late cancellation has no
    /// effect.
    /// </summary>
    public bool IsSettled { get; private set; }

    /// <summary>True while in the send queue. A partly sent batch is both queued and in flight.</summary>
    public bool IsWaiting { get; set; }

    /// <summary>True while in the in-flight queue.</summary>
    public bool IsInFlight { get; set; }

    /// <summary>The number of frames sent on the current connection that await a response.</summary>
    public int PendingResponseCount { get; private set; }

    /// <summary>True if a frame was sent on any connection, including one that has broken since.</summary>
    public bool WasSent { get; private set; }

    /// <summary>True if the request is idempotent and can be resent after a connection failure.</summary>
    public bool IsRepeatable =>
        Kind is not (RequestKind.Put or RequestKind.Produce or RequestKind.Append or RequestKind.Get or RequestKind.Take
            or RequestKind.Delete or RequestKind.Seek or RequestKind.Forget or RequestKind.CreateTopic or RequestKind.CreatePartitions
            or RequestKind.ResetOffsets or RequestKind.DeleteGroup or RequestKind.DeleteOffsets or RequestKind.RetryDeadLetters
            or RequestKind.DiscardDeadLetters or RequestKind.UnblockRecord);

    /// <summary>True for the commands of the original Walrus, which every broker has.</summary>
    public bool IsOriginal =>
        Kind is RequestKind.Register or RequestKind.Put or RequestKind.Get or RequestKind.Fetch or RequestKind.State or RequestKind.Metrics;

    /// <summary>True when all of the request's frames have been written.</summary>
    public abstract bool IsWritten { get; }

    /// <summary>
    /// The frame, if it is sent directly from the caller's memory without copying; otherwise empty. The socket may still read that memory
    /// after the request has failed.
    /// </summary>
    public virtual ReadOnlyMemory<byte> BorrowedFrame => default;

    /// <summary>The command and topic, such as <c>PUT logs</c>, for use in error messages.</summary>
    public string Description => Topic.Value.Length == 0 ? KindWord : $"{KindWord} {Topic}";

    private string KindWord => RequestKinds.WordOf(Kind);

    /// <summary>Resets this object for a new request.</summary>
    public void Begin(long deadline, CancellationToken cancellationToken)
    {
        Deadline = deadline;
        CancellationToken = cancellationToken;
        IsSettled = false;
        IsInFlight = false;
        WasSent = false;
        PendingResponseCount = 0;
    }

    /// <summary>Writes the next frame; not called when <see cref="IsWritten"/>.</summary>
    public void Write(FrameBuffer output)
    {
        WriteFrame(output);
        WasSent = true;
        PendingResponseCount++;
    }

    /// <summary>Accepts the response to the oldest frame in flight. Returns true if it completes the request.</summary>
    public bool Accept(in Answer answer)
    {
        PendingResponseCount--;
        if (IsSettled)
        {
            return false;
        }

        IsSettled = OnAnswer(answer);
        return IsSettled;
    }

    /// <summary>Marks the request as failed. Must not be called if the request already has a result.</summary>
    public void Fail(Exception failure)
    {
        OnFailure(failure);
        IsSettled = true;
    }

    /// <summary>Prepares to resend all frames after a connection failure.</summary>
    public void Rewind()
    {
        PendingResponseCount = 0;
        IsInFlight = false;
        OnRewind();
    }

    /// <summary>Completes the caller's task. Called once, outside the lock, because continuations may run arbitrary code.</summary>
    public abstract void Publish();

    protected abstract void WriteFrame(FrameBuffer output);

    /// <summary>Records a response. Returns true if it completes the request.</summary>
    protected abstract bool OnAnswer(in Answer answer);

    protected abstract void OnFailure(Exception failure);

    /// <summary>Maps an <c>ERR</c> response to an exception.</summary>
    protected WalrusException FailureOf(in Answer answer)
    {
        ServerErrorException error = ServerErrorException.Of(answer.ErrorMessage);

        return error.Code is ServerErrorCode.OutcomeUnknown or ServerErrorCode.UnknownProducer
            ? new OutcomeUnknownException($"{Description}: {error.Message}", error)
            : error;
    }

    /// <summary>Resets the write position for a resend.</summary>
    protected abstract void OnRewind();
}
