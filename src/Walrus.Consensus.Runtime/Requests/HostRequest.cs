namespace Walrus.Consensus.Runtime;

/// <summary>A request to the event loop. Completed exactly once: by the loop, or by the caller if the loop has stopped.</summary>
internal abstract record HostRequest
{
    // Continuations are callers' code and must not run in the loop.
    private readonly TaskCompletionSource<RaftAnswer> _response = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<RaftAnswer> Answered => _response.Task;

    public void Answer(RaftAnswer response) => _response.TrySetResult(response);

    /// <summary>Completes the request as not executed because the host has stopped.</summary>
    public void Stopped() => Answer(new RaftAnswer(RaftEnd.Stopped));
}

internal sealed record ProposeRequest(ReadOnlyMemory<byte> Command) : HostRequest;

internal sealed record MembershipRequest(MembershipChange Change) : HostRequest;

internal sealed record ReadBarrierRequest : HostRequest;

internal sealed record TransferRequest(NodeId To) : HostRequest;
