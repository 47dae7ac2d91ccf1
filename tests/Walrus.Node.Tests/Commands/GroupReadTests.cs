using System.Text;
using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Services;
using Walrus.Broker.Telemetry;
using Walrus.Protocol;
using Walrus.Testing;

namespace Walrus.Node.Tests.Commands;

/// <summary>Consumers that leave while they wait for entries: a restart, a deployment, a stream that is cancelled.</summary>
public sealed class GroupReadTests
{
    /// <summary>That of the waits; the node's own goes on.</summary>
    private readonly ManualTime _time = new();

    [Theory]
    [InlineData("TAKE logs g 10 10000", "TAKE logs g 10")]
    [InlineData("RECEIVE logs g 43200000 10 10000", "RECEIVE logs g 43200000 10")]
    public async Task Wait_OfAConsumerThatLeft_LeavesWhatComesToTheOthers(string waiting, string next)
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection other = await node.ConnectAsync();
        using CancellationTokenSource left = new();
        ValueTask<Reply> gone = StartAsync(node, waiting, left.Token);
        _time.Advance(QueueLimits.LookMin);

        await left.CancelAsync();

        (await other.AskAsync("PUT logs x")).ShouldBe("OK");
        (await other.AskAsync(next))!.ShouldStartWith("OK 1\n0 0 1 ");
        (await gone).Outcome.ShouldBe(ReplyOutcome.Error);
    }

    [Fact]
    public async Task Wait_OfAClientThatClosesItsSideRightBehindItsRequest_EndsAfterALook()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection other = await node.ConnectAsync();
        using CancellationTokenSource left = new();
        await left.CancelAsync();
        ValueTask<Reply> served = StartAsync(node, "TAKE logs g 10 10000", left.Token);
        ValueTask<Reply> late = StartAsync(node, "TAKE logs g 10 10000", left.Token);

        (await other.AskAsync("PUT logs x")).ShouldBe("OK");

        (await served).Outcome.ShouldBe(ReplyOutcome.Ok);
        _time.Advance(QueueLimits.LookMin);
        (await late).Outcome.ShouldBe(ReplyOutcome.Error);
    }

    [Fact]
    public async Task Wait_OfAClientThatSendsNothingMore_BringsWhatIsThere()
    {
        await using NodeFixture node = await NodeFixture.StartAsync(time: new LeaversClock(_time));
        using RawConnection client = await node.ConnectAsync();
        (await client.AskAsync("PUT logs x")).ShouldBe("OK");

        await client.SendAsync("TAKE logs g 10 10000", "TAKE logs g 10 10000");
        client.FinishSending();

        (await client.ReceiveAsync()).ShouldBe("OK 1\n0 0 1 - 1\nx\n");
        Task<string?> late = client.ReceiveAsync();
        await Wait.UntilAsync(() =>
        {
            _time.Advance(QueueLimits.LookMin); // When the node hears that the client sends nothing more cannot be known from here.
            return late.IsCompleted;
        });

        (await late).ShouldBeError(ServerErrorCode.OutcomeUnknown, "disconnected");
    }

    private ValueTask<Reply> StartAsync(NodeFixture node, string request, CancellationToken left)
    {
        ClusterNode part = node.Part;
        DeliveryCommands handler = TestCommands.Deliveries(part, new TopicLookup(part.View, part.CatchUpAsync, _time), _time);
        return handler.RunAsync(request, left);
    }

    /// <summary>
    /// The machine's clock, but for timers that are set after they were made: those end the waits of clients that have left, and go by
    /// <paramref name="leavers"/>.
    /// </summary>
    private sealed class LeaversClock(TimeProvider leavers) : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            (dueTime == Timeout.InfiniteTimeSpan ? leavers : System).CreateTimer(callback, state, dueTime, period);
    }
}
