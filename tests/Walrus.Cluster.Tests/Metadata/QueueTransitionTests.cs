using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Tests.Metadata;

public sealed class QueueTransitionTests
{
    private static readonly QueueSettings Backoff = QueueSettings.None.With([new("walrus.share.backoff.ms", "9")]);

    [Fact]
    public void Configure_AtTheLimit_RejectsANewGroupUntilOneIsDeleted()
    {
        ImmutableSortedDictionary<string, QueueSettings> groups = Enumerable.Range(0, QueueTable.SizeMax)
            .ToImmutableSortedDictionary(number => $"g{number}", _ => Backoff, StringComparer.Ordinal);
        ClusterMetadata full = Scene.Of(1, level: 3).State with { Queues = new(0, groups) };

        MetadataTransition rejected = QueueTransition.Configure(full, new(0, "new", Backoff));
        ClusterMetadata freed = QueueTransition.Configure(full, new(0, "g0", QueueSettings.None)).State;

        rejected.Result.Rejection.ShouldBe(MetadataError.TooManyQueues);
        rejected.State.ShouldBeSameAs(full);
        QueueTransition.Configure(freed, new(1, "new", Backoff)).State.Queues.Of("new").ShouldBe(Backoff);
    }

    [Fact]
    public void Configure_WithAStaleVersion_AcceptsOnlyARetry()
    {
        Scene scene = Scene.Of(1, level: 3);
        scene.Do(new ConfigureQueue(0, "g", Backoff));

        scene.IsAlreadyApplied(new ConfigureQueue(0, "g", Backoff));
        scene.Refuses(new ConfigureQueue(0, "g", QueueSettings.None), MetadataError.ConfigurationChanged);
        scene.Restore(scene.Index, scene.Snapshot());

        scene.State.Queues.Of("g").ShouldBe(Backoff);
    }
}
