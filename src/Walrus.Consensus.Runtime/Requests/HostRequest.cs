namespace Walrus.Consensus.Runtime;

/// <summary>What a caller asks of the host's loop. Answered exactly once, by the loop or by the caller when the loop has stopped.</summary>
internal abstract record HostRequest
{
    // Continuations are callers' code and must not run in the loop.
    private readonly TaskCompletionSource<RaftAnswer> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<RaftAnswer> Answered => _answer.Task;

    public void Answer(RaftAnswer answer) => _answer.TrySetResult(answer);

    /// <summary>The host has stopped, and has done nothing about this.</summary>
    public void Stopped() => Answer(new RaftAnswer(RaftEnd.Stopped));
}

/// <summary>A command.</summary>
internal sealed record ProposeRequest(ReadOnlyMemory<byte> Command) : HostRequest;

/// <summary>A membership change.</summary>
internal sealed record MembershipRequest(MembershipChange Change) : HostRequest;

/// <summary>A linearizable read barrier.</summary>
internal sealed record ReadBarrierRequest : HostRequest;

/// <summary>Leadership is to go to another node.</summary>
internal sealed record TransferRequest(NodeId To) : HostRequest;
