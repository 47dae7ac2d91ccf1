namespace Walrus.Consensus.Runtime;

/// <summary>A request to the event loop. Completed exactly once: by the loop, or by the caller if the loop has stopped.</summary>
internal closed record HostRequest
{
    // Run continuations asynchronously, because they are callers' code and must not run on the Raft event loop.
    private readonly TaskCompletionSource<RaftResult> _response = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<RaftResult> Answered => _response.Task;

    public void Answer(RaftResult response) => _response.TrySetResult(response);

    /// <summary>Completes the request as not executed because the host has stopped.</summary>
    public void Stopped() => Answer(new RaftResult(RaftOutcome.Stopped));
}

internal sealed record ProposeRequest(ReadOnlyMemory<byte> Command) : HostRequest;

internal sealed record MembershipRequest(MembershipChange Change) : HostRequest;

internal sealed record ReadBarrierRequest : HostRequest;

internal sealed record TransferRequest(NodeId To) : HostRequest;
