using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// Pipelines many PUT requests and completes one task for all of them. Stops sending at the first error, but still counts the responses to
/// the requests already in flight.
/// </summary>
internal sealed class BatchRequest : PendingRequest
{
    private readonly IReadOnlyList<ReadOnlyMemory<byte>> _payloads;
    private readonly TaskCompletionSource<PutBatchResult> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _written;
    private int _acknowledged;
    private int _acknowledgedAfterError;
    private WalrusException? _firstError;
    private Exception? _thrown;

    public BatchRequest(TopicName topic, IReadOnlyList<ReadOnlyMemory<byte>> payloads)
    {
        Kind = RequestKind.Put;
        Topic = topic;
        _payloads = payloads;
    }

    public Task<PutBatchResult> Task => _done.Task;

    public override bool IsWritten => _written == _payloads.Count || _firstError is not null;

    public override void Publish()
    {
        if (_thrown is not null)
        {
            _done.SetException(_thrown);
        }
        else
        {
            _done.SetResult(new PutBatchResult(_acknowledged, _acknowledgedAfterError, _firstError));
        }
    }

    protected override void WriteFrame(FrameBuffer output) => RequestWriter.WritePut(output, Topic, _payloads[_written++].Span);

    protected override bool OnAnswer(in Answer answer)
    {
        if (answer.Kind == ResponseKind.Error)
        {
            Note(FailureOf(answer));
        }
        else if (_firstError is null)
        {
            _acknowledged++;
        }
        else
        {
            _acknowledgedAfterError++;
        }

        return IsWritten && PendingResponseCount == 0;
    }

    /// <summary>
    /// Records a broker or network error in the result, so that the caller still gets the acknowledged count. Cancellation and disposal are
    /// thrown as exceptions.
    /// </summary>
    protected override void OnFailure(Exception failure)
    {
        if (failure is WalrusException fault)
        {
            Note(fault);
        }
        else
        {
            _thrown = failure;
        }
    }

    /// <summary>
    /// Records the first error. A later unknown-outcome error replaces a rejection, because the caller must learn that an entry may have
    /// been stored.
    /// </summary>
    private void Note(WalrusException fault)
    {
        if (_firstError is null
            || (_firstError is ServerErrorException
                && fault is OutcomeUnknownException or RequestTimeoutException { IsOutcomeUnknown: true }))
        {
            _firstError = fault;
        }
    }

    /// <summary>
    /// Does nothing after a connection failure: a batch that had frames in flight has already failed, and any other batch continues with
    /// its next unsent frame.
    /// </summary>
    protected override void OnRewind()
    {
    }
}
