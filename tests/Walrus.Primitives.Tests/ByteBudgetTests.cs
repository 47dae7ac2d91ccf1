namespace Walrus.Primitives.Tests;

public sealed class ByteBudgetTests
{
    private readonly ByteBudget _budget = new(1_000);

    [Fact]
    public async Task Acquire_AsTheBudgetFills_GrantsLessAndThenWaits()
    {
        List<MemoryLease> leases = [];
        ValueTask<MemoryLease> next;
        while ((next = _budget.AcquireAsync(100, 1_000, CancellationToken.None)).IsCompleted)
        {
            leases.Add(await next);
        }

        leases.Select(static lease => lease.Bytes).ShouldBe([250, 187, 140, 105, 100, 100, 100]);
        leases[0].IsContended.ShouldBeTrue();
        leases[0].Resize(10);
        (await next).Bytes.ShouldBe(100);
    }

    [Fact]
    public async Task Acquire_AboveTheCapacity_RunsAloneAndIsNotOvertaken()
    {
        MemoryLease first = _budget.Charge(1);
        Task<MemoryLease> large = _budget.AcquireAsync(5_000, CancellationToken.None).AsTask();
        Task<MemoryLease> small = _budget.AcquireAsync(1, CancellationToken.None).AsTask();

        first.Dispose();
        first.Dispose();

        _budget.Used.ShouldBe(5_000);
        (await large).Dispose();
        (await small).Dispose();
        _budget.Used.ShouldBe(0);
    }

    [Fact]
    public async Task Acquire_Cancelled_UnblocksTheRequestsBehindIt()
    {
        using MemoryLease held = _budget.Charge(900);
        using CancellationTokenSource gone = new();
        Task large = _budget.AcquireAsync(500, gone.Token).AsTask();
        Task<MemoryLease> small = _budget.AcquireAsync(50, CancellationToken.None).AsTask();

        await gone.CancelAsync();

        await Should.ThrowAsync<OperationCanceledException>(large);
        ((await small).Bytes, _budget.Used).ShouldBe((50, 950));
    }
}
