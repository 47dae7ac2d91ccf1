using System.IO.Pipelines;
using Microsoft.Extensions.Logging.Abstractions;

namespace Walrus.Peers.Tests.Connections;

/// <summary>Takes every frame and does nothing with it.</summary>
internal sealed class IdleConnection(IDuplexPipe transport, PeerLane lane, PeerContext context)
    : FrameConnection(transport, TestNode.Options(2).Identity, lane, context)
{
    /// <summary>Released for each frame.</summary>
    public SemaphoreSlim Taken { get; } = new(0);

    public static PeerContext NewContext(TimeProvider time) => new(TestNode.Options(1), new PeerServices(), time, NullLogger.Instance);

    protected override ValueTask<LinkEndReason> TakeAsync(Frame frame)
    {
        Taken.Release();
        return new(LinkEndReason.None);
    }

    protected override Task EndRequestsAsync() => Task.CompletedTask;
}
