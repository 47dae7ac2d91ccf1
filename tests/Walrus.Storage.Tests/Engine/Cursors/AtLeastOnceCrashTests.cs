using Walrus.Testing;

namespace Walrus.Storage.Tests.Engine.Cursors;

/// <summary>
/// At least once, under power cuts, kills and closes at drawn moments of a workload that also appends and turns the ring.
/// </summary>
public sealed class AtLeastOnceCrashTests
{
    [Fact]
    public Task Reopen_AfterCrashes_RepeatsAtMostTheBoundAndMissesNothing() =>
        Seeds.RunSideBySideAsync(Seeds.Count(50, all: 300), seed => new AtLeastOnceRun(seed).RunAsync());
}
