using Microsoft.Extensions.Logging.Abstractions;

namespace Walrus.Cluster.Tests.Bounds;

public sealed class ShareSessionBudgetTests
{
    [Fact]
    public void Session_AfterNewOnesAreRejected_CanStillGrow()
    {
        FetchSessionBudget budget = new(new StateBudget("fetch_sessions", 300_000, NullLogger.Instance));

        Enumerable.Range(0, 300).Count(_ => budget.TryResize(0, 1_000, protectsExisting: true)).ShouldBe(200);

        budget.TryResize(1_000, 2_000, protectsExisting: true).ShouldBeTrue();
    }
}
