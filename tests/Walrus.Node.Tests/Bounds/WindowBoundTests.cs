using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Frontends.Native.Connections;
using Walrus.Protocol;

namespace Walrus.Node.Tests.Bounds;

/// <summary>The window of a connection with the platform's own bounds: exactly so much is admitted, and not one more.</summary>
public sealed class WindowBoundTests
{
    private static readonly TopicName Topic = new("a");

    private readonly RequestWindow _window = new(new WindowLimits());

    [Fact]
    public void Requests_UpToTheBound_AreAdmittedAndNotOneMore()
    {
        for (int request = 0; request < WindowLimits.RequestsInFlightMax; request++)
        {
            TryAdmit(RequestKind.Put, 1).ShouldBeTrue($"request {request}");
        }

        TryAdmit(RequestKind.Put, 1).ShouldBeFalse();
        _window.InFlight.ShouldBe(WindowLimits.RequestsInFlightMax);
        RetireOldest(0);
        TryAdmit(RequestKind.Put, 1).ShouldBeTrue();
        TryAdmit(RequestKind.Put, 1).ShouldBeFalse();
    }

    [Fact]
    public void RequestBytes_UpToTheBound_AreAdmittedAndNotOneMore()
    {
        TryAdmit(RequestKind.Put, 1).ShouldBeTrue();
        TryAdmit(RequestKind.Put, WindowLimits.RequestBytesInFlightMax).ShouldBeFalse();
        TryAdmit(RequestKind.Put, WindowLimits.RequestBytesInFlightMax - 1).ShouldBeTrue();
        TryAdmit(RequestKind.Put, 1).ShouldBeFalse();
    }

    [Fact]
    public void LargestFrameThereCanBe_IsAdmittedWhenAlone()
    {
        FrameLimits.BytesMax
            .ShouldBeGreaterThan(WindowLimits.RequestBytesInFlightMax, "else the rule for one request alone is not met here");

        TryAdmit(RequestKind.Put, FrameLimits.BytesMax).ShouldBeTrue();
        TryAdmit(RequestKind.Put, 1).ShouldBeFalse();
    }

    [Fact]
    public void CursorReads_OfSmallEntries_AreAdmittedUpToTheBoundAndNotOneMore()
    {
        LearnThatEntriesAreSmall();
        for (int read = 0; read < WindowLimits.CursorReadsInFlightMax; read++)
        {
            TryAdmit(RequestKind.Get, 1).ShouldBeTrue($"read {read}");
        }

        TryAdmit(RequestKind.Get, 1).ShouldBeFalse();
        RetireOldest(0);
        TryAdmit(RequestKind.Get, 1).ShouldBeTrue();
    }

    /// <summary>
    /// Also those that move no cursor: who sends thousands and reads no answer must not fill the node's memory with entries.
    /// </summary>
    [Theory]
    [InlineData(RequestKind.Get)]
    [InlineData(RequestKind.Fetch)]
    internal void Reads_OfUnknownSize_ReserveTheLargestEntryEach(RequestKind kind)
    {
        int fitting = WindowLimits.ReplyBytesInFlightMax / FrameLimits.BytesDefault;
        for (int read = 0; read < fitting; read++)
        {
            TryAdmit(kind, 1).ShouldBeTrue($"read {read}");
        }

        TryAdmit(kind, 1).ShouldBeFalse();
    }

    [Fact]
    public void ReplyBytes_UpToTheBound_AreAdmittedAndNotOneMore()
    {
        // A known answer that leaves room for exactly one small one.
        Hold(WindowLimits.ReplyBytesInFlightMax - FrameLimits.ReplyBytesMin);
        TryAdmit(RequestKind.State, 1).ShouldBeTrue();

        TryAdmit(RequestKind.State, 1).ShouldBeFalse();
    }

    [Fact]
    public void ReplyBytes_OneTooMany_RefuseTheNext()
    {
        Hold(WindowLimits.ReplyBytesInFlightMax - FrameLimits.ReplyBytesMin + 1);

        TryAdmit(RequestKind.State, 1).ShouldBeFalse();
    }

    [Fact]
    public void Reply_WithoutPayload_CountsWithTheLeast()
    {
        Reply.Ok.Bytes.ShouldBe(FrameLimits.ReplyBytesMin);
        Reply.Entry(new byte[100]).Bytes.ShouldBe(FrameLimits.ReplyBytesMin + 100);
        Reply.Error("ab").Bytes.ShouldBe(FrameLimits.ReplyBytesMin + (2 * sizeof(char)));
    }

    private bool TryAdmit(RequestKind kind, int bytes)
    {
        RequestCost demand = new(kind, Topic, bytes);
        bool admitted = _window.TryAdmit(demand);
        if (admitted)
        {
            _window.Add(new ValueTask<Reply>(new TaskCompletionSource<Reply>().Task), demand, 0);
        }

        return admitted;
    }

    /// <summary>A known answer of exactly <paramref name="replyBytes"/> waits for its turn.</summary>
    private void Hold(int replyBytes)
    {
        RequestCost fetch = new(RequestKind.Fetch, Topic, 1);
        _window.TryAdmit(fetch).ShouldBeTrue();
        Reply reply = Reply.Fetched(1, new byte[replyBytes - FrameLimits.ReplyBytesMin]);
        reply.Bytes.ShouldBe(replyBytes);
        _window.Add(new ValueTask<Reply>(reply), fetch, 0);
    }

    private void LearnThatEntriesAreSmall()
    {
        while (TryAdmit(RequestKind.Get, 1))
        {
        }

        for (int read = 0; read < 64; read++)
        {
            RetireOldest(FrameLimits.ReplyBytesMin);
            TryAdmit(RequestKind.Get, 1).ShouldBeTrue();
        }

        while (_window.InFlight > 0)
        {
            RetireOldest(FrameLimits.ReplyBytesMin);
        }
    }

    private void RetireOldest(int replyBytes)
    {
        _window.TryTake(out PendingReply pending).ShouldBeTrue();
        _window.Retire(pending, replyBytes);
    }
}
