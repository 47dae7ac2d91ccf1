namespace Walrus.Primitives.Tests;

public sealed class RunQueueTests
{
    private readonly RunQueue _queue = new();
    private readonly List<string> _order = [];

    [Fact]
    public void Drain_ItemsThatPostMore_RunsThemInOrderAndTheBlockingItemOnceAtTheEnd()
    {
        Item flush = Note("flush");
        _queue.Open();
        RunQueue.TryPostLast(flush).ShouldBeTrue();
        RunQueue.TryPostLast(flush).ShouldBeTrue();
        RunQueue.TryPostLast(Note("other flush")).ShouldBeFalse();
        RunQueue.Post(new Item(() =>
        {
            RunQueue.Post(Note("third"));
            _order.Add("first");
        }));
        RunQueue.Post(Note("second"));

        _queue.Drain();

        _order.ShouldBe(["first", "second", "third", "flush"]);
        RunQueue.TryPostLast(flush).ShouldBeFalse();
    }

    [Fact]
    public void Spill_WhileTheThreadIsBusy_RunsWaitingAndLaterItemsElsewhere()
    {
        using CountdownEvent done = new(3);
        Item signal = new(() => done.Signal());
        _queue.Open();
        RunQueue.Post(signal);
        RunQueue.TryPostLast(signal).ShouldBeTrue();

        _queue.Spill();
        RunQueue.Post(signal);

        done.Wait(Wait.Timeout).ShouldBeTrue();
        RunQueue.TryPostLast(signal).ShouldBeFalse();
        _queue.Drain();
    }

    [Fact]
    public void Post_BeyondTheCapacity_UsesTheThreadPool()
    {
        using ManualResetEventSlim done = new();
        _queue.Open();
        for (int i = 0; i < RunQueue.Capacity; i++)
        {
            RunQueue.Post(Note("queued"));
        }

        RunQueue.Post(new Item(done.Set));

        done.Wait(Wait.Timeout).ShouldBeTrue();
        _queue.Drain();
        _order.Count.ShouldBe(RunQueue.Capacity);
    }

    [Fact]
    public void Drain_ItemThatSetsAnAsyncLocal_HidesItFromTheNext()
    {
        AsyncLocal<string> user = new();
        _queue.Open();
        RunQueue.Post(new Item(() => user.Value = "admin"));
        RunQueue.Post(new Item(() => _order.Add(user.Value ?? "nobody")));

        _queue.Drain();

        _order.ShouldBe(["nobody"]);
    }

    [Fact]
    public Task Signal_RaisedInARun_ResumesItsWaiterOnlyInDrain() => Task.Run(() =>
    {
        ChangeSignal signal = new();
        Task waiting = WaitAsync(signal);
        _queue.Open();

        signal.Raise();
        signal.End(new IOException());
        waiting.IsCompleted.ShouldBeFalse();
        _queue.Drain();

        waiting.IsCompletedSuccessfully.ShouldBeTrue();
    });

    [Fact]
    public async Task Signal_WithSeveralWaiters_CancelsOneAndEndsTheOthers()
    {
        ChangeSignal signal = new();
        using CancellationTokenSource stop = new();
        (Task first, Task second) = (WaitAsync(signal, stop.Token), WaitAsync(signal));

        await stop.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(first.Soon());
        Task third = WaitAsync(signal);
        signal.End(new IOException());

        await Should.ThrowAsync<IOException>(second.Soon());
        await Should.ThrowAsync<IOException>(third.Soon());
        await Should.ThrowAsync<IOException>(WaitAsync(signal).Soon());
    }

    private static Task WaitAsync(ChangeSignal signal, CancellationToken stop = default) =>
        signal.WaitUnlessAsync(static hasChanged => hasChanged, false, stop).AsTask();

    private Item Note(string text) => new(() => _order.Add(text));

    private sealed class Item(Action action) : IThreadPoolWorkItem
    {
        public void Execute() => action();
    }
}
