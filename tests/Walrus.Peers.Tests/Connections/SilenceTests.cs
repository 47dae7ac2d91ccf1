using System.IO.Pipelines;
using Walrus.Testing;

namespace Walrus.Peers.Tests.Connections;

/// <summary>When a connection on which nothing comes, or nothing goes, is given up.</summary>
public sealed class SilenceTests : IDisposable
{
    private readonly ManualTime _time = new();
    private readonly Pipe _in = new();
    private readonly Pipe _out = new();
    private readonly PeerContext _context;
    private readonly IdleConnection _frames;
    private readonly Task<LinkEndReason> _running;

    public SilenceTests()
    {
        _context = IdleConnection.NewContext(_time);
        _frames = new IdleConnection(new Pipes(_in.Reader, _out.Writer), PeerLane.Urgent, _context);
        _running = _frames.RunAsync();
        _context.Live.Add(_frames);
    }

    public void Dispose()
    {
        _context.Dispose();
        _frames.Close(LinkEndReason.Stopping);
        _frames.Dispose();
    }

    [Fact]
    public async Task Connection_OnWhichNothingComes_IsGivenUpAfterTheIdleTime()
    {
        _time.Advance(PeerOptions.IdleDefault - PeerOptions.SweepInterval);
        _frames.Reason.ShouldBe(LinkEndReason.None);
        _time.Advance(PeerOptions.SweepInterval);
        (await _running.Soon()).ShouldBe(LinkEndReason.Silent);
    }

    [Fact]
    public async Task Connection_OfAProcessThatStoodStill_IsNotBlamedForIt()
    {
        _time.Advance(PeerOptions.IdleDefault / 2);
        _time.Stall(PeerOptions.StuckMax * 2);
        _frames.Reason.ShouldBe(LinkEndReason.None);
        _time.Advance((PeerOptions.IdleDefault / 2) - (PeerOptions.SweepInterval * 3));
        _frames.Reason.ShouldBe(LinkEndReason.None);
        _time.Advance(PeerOptions.SweepInterval * 4);
        (await _running.Soon()).ShouldBe(LinkEndReason.Silent);
    }

    /// <summary>Looks that come a little late, again and again, must not excuse a silent peer for ever.</summary>
    [Fact]
    public async Task Connection_LooksThatAreALittleLate_IsGivenUpAllTheSame()
    {
        for (TimeSpan passed = TimeSpan.Zero; passed < PeerOptions.IdleDefault; passed += LiveConnections.PauseMin)
        {
            _time.Stall(LiveConnections.PauseMin);
        }

        (await _running.Soon()).ShouldBe(LinkEndReason.Silent);
    }

    [Fact]
    public async Task Connection_WhosePeerIsAliveButTakesNothing_IsGivenUpInTheEnd()
    {
        _frames.Queue.TryAdd(new FrameHeader(FrameKind.Message), new PeerPayload(new byte[FrameConnection.FlushBytes]))
            .ShouldBe(SendOutcome.Queued);
        for (TimeSpan passed = TimeSpan.Zero;
            passed < PeerOptions.StuckMax - PeerOptions.KeepAliveDefault;
            passed += PeerOptions.KeepAliveDefault)
        {
            await HearAsync();
        }

        _frames.Reason.ShouldBe(LinkEndReason.None, "a slow disk may hold others back for a while");

        // When the first bytes went cannot be known from here, so time passes until it is given up.
        while (!_running.IsCompleted)
        {
            await Task.WhenAny(_running, HearAsync());
        }

        (await _running).ShouldBe(LinkEndReason.NotReading);
    }

    /// <summary>Only the pauses themselves are excused: on a busy node there is always another one before the time is over.</summary>
    [Fact]
    public async Task Connection_WhosePeerTakesNothing_IsGivenUpAlsoByAProcessThatPausesNowAndThen()
    {
        _frames.Queue.TryAdd(new FrameHeader(FrameKind.Message), new PeerPayload(new byte[FrameConnection.FlushBytes]))
            .ShouldBe(SendOutcome.Queued);
        _ = await _out.Reader.ReadAsync().Soon(); // From here on the writer waits for a reader to take it.
        for (TimeSpan passed = TimeSpan.Zero;
            passed < PeerOptions.StuckMax * 1.5 && _frames.Reason == LinkEndReason.None;
            passed += PeerOptions.KeepAliveDefault)
        {
            await HearAsync();
            if (passed.Ticks % (PeerOptions.StuckMax / 2).Ticks == 0)
            {
                _time.Stall(LiveConnections.PauseMin * 3);
            }
        }

        _frames.Reason.ShouldBe(LinkEndReason.NotReading);
    }

    /// <summary>The other side says something, and then some time passes.</summary>
    private async Task HearAsync()
    {
        byte[] message = new byte[FrameCodec.HeaderBytes];
        FrameCodec.Write(message, new FrameHeader(FrameKind.Message), PeerPayload.Empty);
        await _in.Writer.WriteAsync(message);
        await _frames.Taken.WaitAsync().Soon();
        _time.Advance(PeerOptions.KeepAliveDefault);
    }

    private sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
