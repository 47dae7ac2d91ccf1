using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Schedules;

internal readonly record struct AppendedBatch(Offset First, int Count);

/// <summary>Appends the first records of a sequence as one batch, and returns once the batch is acknowledged.</summary>
internal delegate Task<Attempt<AppendedBatch>> BatchSink(TopicMetadata topic, int partition, IEnumerable<Entry> records);

/// <summary>What the schedulers of one node share.</summary>
internal sealed record ScheduleContext(IClusterView View, ScheduleClock Clock, ScheduleMemory Memory, TimeProvider Time, ILogger Log)
{
    public required IPartitionReader Committed { get; init; }

    /// <summary>Reads checkpoints, which can follow an open transaction.</summary>
    public required IPartitionReader Uncommitted { get; init; }

    public required CommittedEnds Ends { get; init; }

    /// <inheritdoc cref="CommittedEnds.IsLedAsync"/>
    public required Func<PartitionId, CancellationToken, ValueTask<bool>> IsLed { get; init; }

    public required BatchSink Append { get; init; }

    public required Func<ImmutableArray<PartitionStart>, Task> DeleteRecords { get; init; }

    /// <summary>True while a backup needs the records that were pending at its cut.</summary>
    public required Func<bool> IsDeletionPaused { get; init; }
}
