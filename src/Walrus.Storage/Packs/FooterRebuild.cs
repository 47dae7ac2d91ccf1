using System.Buffers.Binary;
using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Scanning;

namespace Walrus.Storage.Packs;

/// <summary>
/// Derives a pack's footer rows and indexes from its batches. Fails if any batch may be corrupt, because without the footer its offsets
/// would look like a gap. Leaves out deleted batches.
/// </summary>
/// <param name="header">The header that the pack should have.</param>
/// <param name="startOf">Returns a partition's log start offset, or null if the partition is deleted.</param>
/// <param name="endBefore">Returns where a partition ends in the older packs, or null if that is unknown.</param>
internal sealed class FooterRebuild(PackHeader header, Func<PartitionId, Offset?> startOf, Func<PartitionId, Offset?> endBefore)
{
    private readonly Dictionary<PartitionId, RunBuilder> _runs = [];
    private readonly CheckpointReader _checkpoint = new();

    /// <summary>Where the partitions end, according to the records of a retained journal file.</summary>
    private readonly Dictionary<PartitionId, Offset> _ends = [];

    private bool IsRetained => header.RetainedFile is not null;

    /// <summary>Returns the runs in the order of their partitions, or null.</summary>
    public RunBuilder[]? Run(IReadOnlyFile batches)
    {
        using TolerantWindow window = new(batches, long.MaxValue, CancellationToken.None);
        RecordScan scan = new(window, HeaderBlock.Bytes, header.Source, header.Salts);
        for (ScanStep step = scan.Step(); step != ScanStep.End; step = scan.Step())
        {
            if (step == ScanStep.Record ? !TryTake(scan) : !scan.IsHole)
            {
                return null;
            }
        }

        bool isComplete = IsRetained
            ? _checkpoint.State == CheckpointState.Complete
            : ReachesIndexes(scan, window) && _runs.Values.All(static run => run.Run.Between == 0);
        return isComplete && window.UnreadableBytes == 0
            ? [.. _runs.OrderBy(static run => run.Key.Value).Select(static run => run.Value)]
            : null;
    }

    /// <summary>
    /// True if no batch is lost after the last valid one. The first index follows the batches, and its first item has the position of the
    /// file's first batch.
    /// </summary>
    private static bool ReachesIndexes(RecordScan scan, ByteWindow window)
    {
        long firstWord = scan.FindNonZero(window.End) / sizeof(long) * sizeof(long);

        // The item starts with an offset, which can be zero.
        return StartsIndexes(firstWord) || StartsIndexes(firstWord - sizeof(long));

        bool StartsIndexes(long position) =>
            (position == scan.Position || (position > scan.Position && scan.IsHoleUntil(position)))
            && BinaryPrimitives.TryReadInt64LittleEndian(window.From(position + sizeof(long), sizeof(long)), out long first)
            && first == PackHeader.Bytes;
    }

    /// <summary>Returns false if the record cannot be part of an archived file.</summary>
    private bool TryTake(RecordScan scan)
    {
        PartitionId partition = scan.Frame.Partition;
        if (scan.TryReadBatch(out BatchHeader batch))
        {
            return TryAdd(partition, batch, scan);
        }

        switch (scan.Frame.Kind)
        {
            case RecordKind.CheckpointPart when _checkpoint.Add(scan.Body) == CheckpointState.Complete:
                foreach (CheckpointItem.Partition item in _checkpoint.Items.OfType<CheckpointItem.Partition>())
                {
                    _ends[item.Id] = item.End;
                }

                break;
            case RecordKind.Cut when TruncatedBody.TryRead(scan.Body, out TruncatedBody cut):
                _ends[partition] = cut.End;
                return !(_runs.GetValueOrDefault(partition)?.Next > cut.End);
        }

        return IsRetained;
    }

    private bool TryAdd(PartitionId partition, in BatchHeader batch, RecordScan scan)
    {
        if (startOf(partition) is not { } start || batch.NextOffset <= start)
        {
            return true;
        }

        if (!_runs.TryGetValue(partition, out RunBuilder? run))
        {
            // A partition that the checkpoint does not list was created in this file.
            Offset before = IsRetained ? _ends.GetValueOrDefault(partition) : endBefore(partition) ?? batch.BaseOffset;
            run = new RunBuilder(partition, Offset.Min(Offset.Max(before, start), batch.BaseOffset));
            _runs.Add(partition, run);
        }

        if (batch.BaseOffset < run.Next)
        {
            return false;
        }

        run.Add(batch, scan.Position, scan.Frame.PaddedBytes);
        return true;
    }
}
