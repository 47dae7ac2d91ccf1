using System.Collections.Immutable;
using System.Text;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Simulation.Cluster;

/// <summary>Takes backup cuts on any node. In each, every topic must have one output for each input below a group's offset.</summary>
internal sealed class BackupCutCheck(ClusterWorld world, string[] groups)
{
    public const string Rule = "CutKeepsTransactionsWhole";

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    public async Task RunAsync(Func<bool> isStopped)
    {
        while (!isStopped())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1, 600)), world.Clock);
            if (world.Any() is { HasEntered: true } node && await node.AskAsync(CompareAsync, world.Clock, RequestTimeout) is { } counts)
            {
                world.Trace?.Note("backup", $"cut: {string.Join(' ', counts)}");
                if (counts.FirstOrDefault(static count => count.Offset != count.Outputs) is { } torn)
                {
                    throw new ClusterViolationException(Rule, $"a cut has {torn}.");
                }
            }
        }
    }

    /// <summary>Returns the values that a backup keeps. Returns null if the partition is unavailable or has been compacted.</summary>
    private static async Task<string[]?> ReadAsync(PartitionReader reader, PartitionId partition, long end)
    {
        (CutFilter filter, List<byte[]> batches) = (new(end), []);
        for (Offset next = Offset.Zero; next.Value < end;)
        {
            PartitionRead read = await reader.ReadBatchesAsync(partition, next, 100_000, areStored: false, CancellationToken.None);
            ReadOnlyMemory<byte> rest = read.Batches.ToArray();
            read.Buffer?.Release();
            if (read.Status != PartitionReadStatus.Entries || read.IsCompacted)
            {
                return null;
            }

            for (; PortableBatch.TryMeasure(rest.Span, out PortableBatch batch); (rest, next) = (rest[batch.Bytes..], batch.End))
            {
                batches.Add(rest[..batch.Bytes].ToArray());
                filter.Scan(batches[^1]);
            }
        }

        return
        [
            .. batches.Where(batch => filter.Keeps(batch)).SelectMany(static batch => RecordBatchReader.TryRead(batch)!)
                .DistinctBy(static record => record.Offset).Select(static record => Encoding.UTF8.GetString(record.Value!.Value.Span)),
        ];
    }

    private async ValueTask<ImmutableArray<OutputCount>> CompareAsync(SimNode node)
    {
        NodeKafka kafka = node.Kafka;
        if (await kafka.BackupCuts.TakeAsync() is not { Error: null } cut)
        {
            return [];
        }

        List<SavedCommitDocument> offsets = [];
        foreach ((int partition, long end) in cut.Value.GroupLogEnds.Index())
        {
            if (await kafka.Backup.KafkaGroupsAsync(new BackupOffsetsRequest(partition, end)) is not { Error: null } shard)
            {
                return [];
            }

            offsets.AddRange(shard.Value.KafkaGroups);
        }

        List<OutputCount> counts = [];
        foreach (TopicCutDocument topic in cut.Value.Topics
            .Where(topic => TransactionPlan.Topics.Contains(node.View.State.FindTopic(new TopicId(topic.Id))!.Name.Value)))
        {
            if (await ReadAsync(node.Data.Reader, new PartitionId(new TopicId(topic.Id), default), topic.Partitions[0].End) is { } values)
            {
                counts.AddRange(groups.Select(group => new OutputCount(
                    topic.Id,
                    group,
                    offsets.Find(offset => offset.Group == group)?.Position ?? 0,
                    values.Count(value => value.StartsWith(group, StringComparison.Ordinal)))));
            }
        }

        return [.. counts];
    }

    private sealed record OutputCount(long Topic, string Group, long Offset, long Outputs);
}
