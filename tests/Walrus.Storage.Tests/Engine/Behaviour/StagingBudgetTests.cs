using Walrus.Storage.Journal;

namespace Walrus.Storage.Tests.Engine.Behaviour;

/// <summary>The bound on what is staged: it holds, it lets the largest alone through, and nobody is left behind.</summary>
public sealed class StagingBudgetTests
{
    private const int Half = (int)(StagingBudget.StagedBytesMax / 2);

    [Fact]
    public async Task WaitForRoom_AboveTheBound_EndsWhenBytesAreReturned()
    {
        StagingBudget budget = new(static () => StagingBudget.StagedBytesMax, static () => false);
        budget.Take((2 * Half) + 1);
        Task wait = budget.WaitForRoomAsync(CancellationToken.None).AsTask();
        using CancellationTokenSource cancel = new();
        Task cancelled = budget.WaitForRoomAsync(cancel.Token).AsTask();
        await cancel.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(() => cancelled.Soon());
        budget.SignalRoom();
        wait.IsCompleted.ShouldBeFalse("nothing was returned yet");
        budget.Return((2 * Half) + 1);
        budget.SignalRoom();
        await wait.Soon();
        budget.Bytes.ShouldBe(0);
        budget.WaitForRoomAsync(CancellationToken.None).AsTask().IsCompletedSuccessfully.ShouldBeTrue();
    }

    [Fact]
    public async Task WaitForRoom_ManyWaitAndTheQueueIsFullAgain_EachGroupLetsOnlyTheFirstGo()
    {
        StagingBudget budget = new(static () => 100, static () => false);
        budget.Take(101);
        Task[] line = [.. Enumerable.Range(0, 20).Select(_ => budget.WaitForRoomAsync(CancellationToken.None).AsTask())];
        budget.SignalRoom();
        await line[0].Soon();
        line[1..].ShouldAllBe(wait => !wait.IsCompleted);

        budget.Return(101);
        budget.SignalRoom();
        await Task.WhenAll(line).Soon();
    }

    [Fact]
    public async Task WaitForRoom_TheFirstInLineIsCancelled_TheOthersGoOnWithRoom()
    {
        StagingBudget budget = new(static () => 100, static () => false);
        budget.Take(101);
        using CancellationTokenSource cancel = new();
        Task first = budget.WaitForRoomAsync(cancel.Token).AsTask();
        Task second = budget.WaitForRoomAsync(CancellationToken.None).AsTask();
        await cancel.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(() => first.Soon());
        second.IsCompleted.ShouldBeFalse("the queue is still full");
        budget.Return(101);
        budget.SignalRoom();
        await second.Soon();
    }

    [Fact]
    public async Task WaitForRoom_TheRingIsShort_OutlastsGroupsUntilItIsNot()
    {
        bool isRingShort = true;
        using SemaphoreSlim looks = new(0);
        StagingBudget budget = new(static () => 100, () => looks.Release() >= 0 && Volatile.Read(ref isRingShort));
        Task wait = budget.WaitForRoomAsync(CancellationToken.None).AsTask();
        while (await looks.WaitAsync(TimeSpan.Zero))
        {
            // Only the looks after the group count.
        }

        budget.SignalRoom();
        (await looks.WaitAsync(TestStore.Patience)).ShouldBeTrue();
        wait.IsCompleted.ShouldBeFalse();

        Volatile.Write(ref isRingShort, false);
        budget.SignalRoom();
        await wait.Soon();
    }

    [Fact]
    public async Task Take_ManyAtOnce_AllGetThroughInTheEnd()
    {
        StagingBudget budget = new(static () => StagingBudget.StagedBytesMax, static () => false);
        long most = 0;
        await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => Task.Run(() =>
        {
            for (int i = 0; i < 200; i++)
            {
                budget.Take(Half - 1);
                long now = budget.Bytes;
                InterlockedMax(ref most, now);
                budget.Return(Half - 1);
                budget.SignalRoom();
            }
        }))).Soon();
        budget.Bytes.ShouldBe(0);
        most.ShouldBeGreaterThan(0);
    }

    private static void InterlockedMax(ref long target, long value)
    {
        long seen = Volatile.Read(ref target);
        while (value > seen)
        {
            seen = Interlocked.CompareExchange(ref target, value, seen) is var found && found == seen ? value : found;
        }
    }
}
