using Walrus.Storage.Journal;
using Walrus.Storage.Tests.Engine;

namespace Walrus.Storage.Tests.Journal;

public sealed class FlushCoalescerTests
{
    private readonly FlushCoalescer _turns = new();

    /// <summary>The running flush may have begun before the waiters wrote, so it does not count for them.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task TryBegin_ByTwoThreadsDuringAFlush_SharesTheNextOnlyIfThatSucceeds(bool succeeds)
    {
        _turns.TryBegin().ShouldBeTrue();
        Task<bool>[] waiters = [Blocked(_turns.TryBegin), Blocked(_turns.TryBegin)];
        _turns.End(hasSucceeded: true);

        Task<bool> first = await Task.WhenAny(waiters).Soon();
        Task<bool> second = waiters.Single(waiter => waiter != first);
        (await first).ShouldBeTrue();
        second.IsCompleted.ShouldBeFalse();

        _turns.End(succeeds);
        (await second.Soon()).ShouldBe(!succeeds);
    }

    [Fact]
    public async Task AwaitRunning_TheNextFlushBeginsAtOnce_DoesNotWaitForThat()
    {
        _turns.TryBegin().ShouldBeTrue();
        Task<bool> waiter = Blocked(() =>
        {
            _turns.AwaitRunning();
            return true;
        });
        waiter.IsCompleted.ShouldBeFalse();

        _turns.End(hasSucceeded: true);
        _turns.TryBegin().ShouldBeTrue();
        await waiter.Soon();
    }

    /// <summary>Returns when <paramref name="call"/> blocks its own thread.</summary>
    private static Task<bool> Blocked(Func<bool> call)
    {
        TaskCompletionSource<bool> result = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Thread thread = new(() => result.SetResult(call())) { IsBackground = true };
        thread.Start();
        SpinWait.SpinUntil(() => thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin), TestStore.Patience).ShouldBeTrue();
        return result.Task;
    }
}
