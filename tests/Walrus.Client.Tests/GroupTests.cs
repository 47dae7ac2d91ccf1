using System.Collections.Concurrent;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Network;

namespace Walrus.Client.Tests;

/// <summary>Consumers of groups, and what becomes of entries when they stop.</summary>
public sealed class GroupTests
{
    [Fact]
    public async Task Receive_CancelledBetweenTwoEntries_GivesBackAllThatWereNotHandedOut()
    {
        ConcurrentQueue<string> settled = new();
        await using FakeServer server = new FakeServer().Serve(request =>
        {
            if (request.StartsWith("RECEIVE ", StringComparison.Ordinal))
            {
                return "OK 3\n0 0 1 first 1\na\n0 1 1 second 1\nb\n0 2 1 third 1\nc\n";
            }

            settled.Enqueue(request);
            return "OK 2";
        });
        WalrusClientOptions options = server.Options;
        options.TimeProvider = new ManualTime(); // So that the wait for the response to RELEASE does not run out.
        await using WalrusClient client = new(options);
        using CancellationTokenSource cancel = new();
        await using IAsyncEnumerator<Delivery> entries =
            client.ReceiveAsync("logs", "billing", cancellationToken: cancel.Token).GetAsyncEnumerator();
        (await entries.MoveNextAsync().Soon()).ShouldBeTrue();
        entries.Current.Payload.Text().ShouldBe("a");
        await cancel.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(() => entries.MoveNextAsync().Soon());
        settled.ShouldHaveSingleItem().ShouldBe("RELEASE logs billing second third");
    }

    [Fact]
    public async Task Receive_CancelledWhileTheBrokerDoesNotAnswerAnyMore_EndsSoon()
    {
        ManualTime time = new();
        TaskCompletionSource isReleased = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using FakeServer server = new FakeServer().Serve(request =>
        {
            if (request.StartsWith("RECEIVE ", StringComparison.Ordinal))
            {
                return "OK 2\n0 0 1 first 1\na\n0 1 1 second 1\nb\n";
            }

            isReleased.SetResult();
            throw new IOException("it dies, and its connection stands");
        });
        WalrusClientOptions options = server.Options;
        options.TimeProvider = time;
        await using WalrusClient client = new(options);
        using CancellationTokenSource cancel = new();
        await using IAsyncEnumerator<Delivery> entries =
            client.ReceiveAsync("logs", "billing", cancellationToken: cancel.Token).GetAsyncEnumerator();
        (await entries.MoveNextAsync().Soon()).ShouldBeTrue();
        await cancel.CancelAsync();

        Task stopping = entries.MoveNextAsync().Soon();
        await isReleased.Task.Soon();
        time.Advance(WalrusClientOptions.LastEntryWait);

        await Should.ThrowAsync<OperationCanceledException>(() => stopping);
    }

    [Fact]
    public async Task Take_CancelledWhileEntriesAreOnTheirWay_HandsThemOutAndEnds()
    {
        await using FakeServer server = new();
        WalrusClientOptions options = server.Options;
        options.TimeProvider = new ManualTime(); // So that the wait for the last entries does not run out.
        await using WalrusClient client = new(options);
        using CancellationTokenSource cancel = new();
        GroupOptions follow = new() { Follow = true, BatchEntries = 2 };
        await using IAsyncEnumerator<Delivery> entries = client.TakeAsync("logs", "billing", follow, cancel.Token).GetAsyncEnumerator();
        Task<bool> next = entries.MoveNextAsync().Soon();
        FakePeer peer = await server.AcceptAsync();
        await peer.ReadAsync();
        await cancel.CancelAsync();
        await peer.AnswerAsync("OK 2\n0 0 1 - 1\na\n0 1 1 - 1\nb\n");
        (await next).ShouldBeTrue();
        entries.Current.Payload.Text().ShouldBe("a");
        (await entries.MoveNextAsync().Soon()).ShouldBeTrue();
        entries.Current.Payload.Text().ShouldBe("b");
        (await Should.ThrowAsync<OperationCanceledException>(() => entries.MoveNextAsync().Soon()))
            .CancellationToken.ShouldBe(cancel.Token);
        (await peer.TryReadAsync().Soon()).ShouldBeNull("nothing further is taken");
    }

    [Fact]
    public async Task Take_CancelledWhileItWaitsForEntries_EndsAtTheBound()
    {
        await using FakeServer server = new();
        ManualTime time = new();
        WalrusClientOptions options = server.Options;
        options.TimeProvider = time;
        await using WalrusClient client = new(options);
        using CancellationTokenSource cancel = new();
        await using IAsyncEnumerator<Delivery> entries =
            client.TakeAsync("logs", "billing", new GroupOptions { Follow = true }, cancel.Token).GetAsyncEnumerator();
        Task<bool> next = entries.MoveNextAsync().Soon();
        FakePeer peer = await server.AcceptAsync();
        await peer.ReadAsync();
        await cancel.CancelAsync();
        time.Advance(QueueLimits.LookMin - TimeSpan.FromTicks(1));
        next.IsCompleted.ShouldBeFalse();
        time.Advance(TimeSpan.FromTicks(1));
        (await Should.ThrowAsync<OperationCanceledException>(() => next)).CancellationToken.ShouldBe(cancel.Token);
    }

    /// <summary>A broker for which too many consumers wait already answers at once, whatever the wait that is asked for.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public async Task Receive_FollowingWhereTheBrokerDoesNotWait_AsksAfterAPause(int waitSeconds)
    {
        ManualTime time = new();
        await using FakeServer server = new();
        WalrusClientOptions options = server.Options;
        options.TimeProvider = time;
        await using WalrusClient client = new(options);
        GroupOptions follow = new() { Follow = true, Wait = TimeSpan.FromSeconds(waitSeconds) };
        await using IAsyncEnumerator<Delivery> entries = client.ReceiveAsync("logs", "billing", follow).GetAsyncEnumerator();
        Task<bool> next = entries.MoveNextAsync().Soon();
        FakePeer peer = await server.AcceptAsync();
        await peer.ReadAsync();
        foreach (int pause in new[] { 50, 100 })
        {
            Task pausing = time.WaitForArmedAsync(2).Soon(); // The requests' deadline and the pause.
            await peer.AnswerAsync("EMPTY");
            Task<string> asked = peer.ReadAsync();
            (await Task.WhenAny(pausing, asked)).ShouldBe(pausing);
            time.IsArmedFor(TimeSpan.FromMilliseconds(pause)).ShouldBeTrue();
            time.Advance(TimeSpan.FromMilliseconds(pause));
            await asked;
        }

        await peer.AnswerAsync("OK 1\n0 0 1 first 1\na\n");
        (await next).ShouldBeTrue();
    }

    /// <summary>An entry that is handed out when this client has given up would be lost.</summary>
    [Fact]
    public async Task TakeBatch_ThatIsToWaitForLongerThanTheTimeout_WaitsForHalfOfIt()
    {
        string? asked = null;
        await using FakeServer server = new FakeServer().Serve(request =>
        {
            asked = request;
            return "EMPTY";
        });
        WalrusClientOptions options = server.Options;
        options.RequestTimeout = TimeSpan.FromSeconds(8);
        options.TimeProvider = new ManualTime();
        await using WalrusClient client = new(options);
        (await client.TakeBatchAsync("logs", "billing", 1, QueueLimits.WaitMax).Soon()).ShouldBeEmpty();
        asked.ShouldBe("TAKE logs billing 1 4000");
    }

    [Fact]
    public async Task SeekAndForget_WhoseConnectionBreaks_AreNotRepeated()
    {
        await using FakeServer server = new();
        await using WalrusClient client = new(server.Options);
        foreach (Func<Task> change in (Func<Task>[])
        [
            () => client.SeekGroupAsync("logs", "billing", SeekPlace.Start),
            () => client.ForgetGroupAsync("logs", "billing"),
        ])
        {
            Task changing = change();
            FakePeer peer = await server.AcceptAsync();
            _ = await peer.ReadAsync();
            peer.Dispose();
            await Should.ThrowAsync<OutcomeUnknownException>(changing.Soon());
        }
    }
}
