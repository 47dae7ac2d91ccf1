using System.Text.Json;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Mirroring;
using Walrus.Protocol;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Two mirrors compete for one topic, while a producer tries to write to it. Some seeds force a promotion during the faults. The others
/// stop the source and promote afterwards.
/// </summary>
internal sealed class MirrorWorkload(ClusterWorld world) : IWorkload
{
    public const string SameRecords = "MirrorHasSameRecords";

    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(90);
    private static readonly string[] Patterns = [SimSource.Topic];

    private readonly List<SimSourceLog> _logs = [new(world.Loop.Random.Below(50))];
    private readonly bool _isCompacted = world.Loop.Random.Chance(400);
    private readonly bool _isForced = world.Loop.Random.Chance(400);
    private readonly SimTarget _target = new(world, isFaulty: false);
    private readonly long[] _groupOffsets = new long[2];
    private readonly Dictionary<int, long> _finalOffsets = [];
    private readonly List<(int Partition, Offset Offset)> _ordinary = [];
    private Task _clients = Task.CompletedTask;
    private int _keys;
    private bool _isSourceStopped;
    private bool _mayBePromoted;
    private bool _isStopped;

    private TopicMetadata? Topic => world.Oracle.Metadata.Newest.FindTopic(new TopicName(SimSource.Topic));

    public void Start() => _clients = Task.WhenAll(
        new[] { WriteSourceAsync(), MirrorAsync(), MirrorAsync(), WriteTargetAsync(), ForceAsync() }.Select(world.WatchAsync));

    public async Task StopAsync()
    {
        _isSourceStopped = true;
        _logs.ForEach(static log => log.EndTransaction());
        string? failure = await RetryAsync(PromoteAsync);
        _isStopped = true;
        await _clients;
        for (int number = 0; number < Topic?.Partitions.Length; number++)
        {
            failure ??= await RetryAsync(() => WriteOrdinaryAsync(number));
            failure = await RetryAsync(async () => Judge(number, await _target.AskAsync(node => ReadAsync(node, number)))) ?? failure;
        }

        failure ??= _isForced ? null : await RetryAsync(JudgeQueueAsync);
        Require(failure is null, "MirrorProgress", $"{failure}. {world.Describe()}");
    }

    private static void Require(bool holds, string rule, string details)
    {
        if (!holds)
        {
            throw new ClusterViolationException(rule, details);
        }
    }

    private static bool IsOrdinary(BatchRecord record) => record.Value!.Value.IsEmpty;

    private static async Task<string?> TryAsync(Func<Task> action)
    {
        try
        {
            await action();
            return null;
        }
        catch (MirrorException failure)
        {
            return failure.Message;
        }
    }

    private async Task<string?> RetryAsync(Func<Task> action)
    {
        long began = world.Clock.GetTimestamp();
        string? failure;
        while ((failure = await TryAsync(action)) is not null && world.Clock.GetElapsedTime(began) < StepTimeout)
        {
            await DelayAsync(300);
        }

        return failure;
    }

    private Task DelayAsync(int millisecondsMax) =>
        Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1, millisecondsMax)), world.Clock);

    private MirrorContext NewProcess(bool isFaulty) => new(
        new SimSource(world, _logs, _isCompacted), new SimTarget(world, isFaulty) { OnOffsets = CheckOffsets }, Patterns,
        world.Clock, world.Note)
    {
        Interval = TimeSpan.FromMilliseconds(world.Loop.Random.Between(50, 400)),
    };

    private async Task WriteSourceAsync()
    {
        for (int left = 200; left > 0 && !_isSourceStopped; left--)
        {
            world.Loop.Random.Pick(_logs).Advance(world.Loop.Random);
            if (!_isCompacted && world.Loop.Random.Chance(50) && Topic is { } topic)
            {
                _logs[0].Trim(_groupOffsets[0]);
                world.Oracle.Retention.Override(topic.Name, RetentionBounds.Keep);
                world.Oracle.Retention.MayBegin(topic.PartitionId(0), new Offset(_logs[0].Range.Start));
            }

            if (_logs.Count < _groupOffsets.Length && world.Loop.Random.Chance(30))
            {
                _logs.Add(new SimSourceLog(0));
            }

            await DelayAsync(60);
        }
    }

    private async Task MirrorAsync()
    {
        while (!_isStopped && (!_isSourceStopped || Topic?.IsMirror != false))
        {
            MirrorContext process = NewProcess(isFaulty: true);
            (RecordCopier records, OffsetCopier offsets) = (new(process), new(process));
            for (int surveys = world.Loop.Random.Between(2, 12); surveys > 0 && !_isStopped; surveys--)
            {
                _ = await TryAsync(async () =>
                {
                    MirrorProgress progress = await records.AdvanceAsync(CancellationToken.None);
                    SourceReaders groups = await process.Source.ListGroupsAsync(null, CancellationToken.None);
                    _ = await offsets.CopyAsync(groups, progress, CancellationToken.None);
                });
            }
        }
    }

    private async Task WriteTargetAsync()
    {
        while (!_isStopped && _ordinary.Count < 10)
        {
            await DelayAsync(_mayBePromoted && _isForced ? 20 : 300);
            _ = await TryAsync(() => WriteOrdinaryAsync(world.Loop.Random.Below(_logs.Count)));
        }
    }

    private async Task WriteOrdinaryAsync(int number)
    {
        byte[] batch = RecordBatchWriter.Write([new BatchRecord(ReadOnlyMemory<byte>.Empty) { Key = BitConverter.GetBytes(_keys++) }]);
        Offset? offset = await _target.AppendAsync(new PartitionKey(SimSource.Topic, number), condition: null, batch);
        Require(_mayBePromoted, "MirrorIsReadOnly", $"partition {number} accepted an ordinary record at {offset}.");
        _ordinary.Add((number, offset!.Value));
    }

    private async Task ForceAsync()
    {
        await DelayAsync((int)world.Plan.Lasts.TotalMilliseconds);
        if (_isForced)
        {
            _ = await TryAsync(PromoteAsync);
        }
    }

    private async Task PromoteAsync()
    {
        _mayBePromoted = true;
        PromotionResult result = _isForced
            ? await Promotion.ForceAsync(_target, Patterns, static _ => Task.CompletedTask, CancellationToken.None)
            : await new Promotion(NewProcess(isFaulty: false)).RunAsync(StepTimeout / 3, CancellationToken.None);
        if (result.Problems is [var problem, ..])
        {
            throw new MirrorException(problem);
        }
    }

    /// <summary>A slower mirror may lower an offset, but not after a promotion's write. No offset passes the source's.</summary>
    private Action<byte[]> CheckOffsets(MirrorOffsetsRequest request)
    {
        long[] before = [.. _groupOffsets.Select((_, number) => _finalOffsets.GetValueOrDefault(number))];
        return response =>
        {
            foreach ((int number, long offset) in JsonSerializer.Deserialize(response, MirrorJson.Default.MirrorOffsetsDocument)!.Offsets)
            {
                Require(
                    offset >= before[number] && offset <= _logs[number].GroupOffset,
                    "MirrorOffsets", $"the group moved from {before[number]} to {offset}, and is at {_logs[number].GroupOffset}.");
                _groupOffsets[number] = Math.Max(_groupOffsets[number], offset);
                if (request.IsFinal && !world.Plan.HasWrongClocks)
                {
                    _finalOffsets[number] = offset;
                }
            }
        };
    }

    private async ValueTask<Result<List<BatchRecord>>> ReadAsync(SimNode node, int number)
    {
        List<BatchRecord> records = [];
        for (Offset next = new(_logs[number].Range.Start), from = next; ; from = next)
        {
            PartitionRead read = await node.Data.Reader.ReadBatchesAsync(
                Topic!.PartitionId(number), from, 100_000, areStored: false, CancellationToken.None);
            byte[] batches = read.Batches.ToArray();
            read.Buffer?.Release();
            if (read.Status != PartitionReadStatus.Entries)
            {
                bool isComplete =
                    read.Status == PartitionReadStatus.AtEnd && !_ordinary.Exists(at => at.Partition == number && at.Offset >= from);
                return isComplete ? records : BrokerError.Unavailable($"a read at {from} returned {read.Status}");
            }

            records.AddRange(RecordBatchReader.TryRead(batches, out next)!.Where(record => record.Offset >= from));
        }
    }

    private async Task JudgeQueueAsync()
    {
        GroupDocument queue = await _target.AskAsync(node => node.Kafka.Queues.Admin.DescribeAsync(Topic!.Name, new(SimSource.Queue)));
        foreach ((GroupPartitionDocument copy, SimSourceLog source) in queue.Partitions.Zip(_logs))
        {
            int finished = source.QueueDetails.Done!.Count / 2;
            Require(
                (copy.Position, copy.DoneAbove) == (source.GroupOffset, finished),
                "PromotionIsComplete", $"the queue is at {copy}, but at {source.GroupOffset} with {finished} finished on the source.");

            long start = Topic!.Partitions[copy.Partition].Start.Value;
            Require(
                start == source.Range.Start,
                "PromotionIsComplete", $"partition {copy.Partition} starts at {start}, but is {source.Range} on the source.");
        }
    }

    private void Judge(int number, List<BatchRecord> records)
    {
        SimSourceLog source = _logs[number];
        RecordDigest[] copied = [.. records.TakeWhile(static record => !IsOrdinary(record)).Select(static one => RecordDigest.Of(one))];
        RecordDigest? foreign = copied.Except(source.Records.Select(static one => RecordDigest.Of(one))).FirstOrDefault();
        Require(foreign is null, SameRecords, $"partition {number} has {foreign}, which the source does not.");
        if (records.Skip(copied.Length).ToList() is not [{ Offset.Value: var end }, ..] ordinary)
        {
            return; // The promotion has failed, which the caller reports.
        }

        IEnumerable<BatchRecord> due =
            source.Records.Where(record => record.Offset.Value < end && record.Offset.Value >= source.Range.Start).Reverse();
        RecordDigest? missing = (_isCompacted ? due.DistinctBy(static record => record.Key!.Value.Span[0]) : due)
            .Select(static record => RecordDigest.Of(record)).Except(copied).FirstOrDefault();
        Require(missing is null, SameRecords, $"partition {number} lacks {missing}.");
        Require(ordinary.TrueForAll(IsOrdinary), "NoMirroredAfterOrdinary", $"partition {number} has a mirrored record after {end}.");
        Require(_groupOffsets[number] <= end, "MirrorOffsets", $"the group is at {_groupOffsets[number]}, but the copy ends at {end}.");
        Require(
            _isForced || (end, _groupOffsets[number], Topic!.Partitions.Length) == (source.Range.End, source.GroupOffset, _logs.Count),
            "PromotionIsComplete", $"partition {number} ends at {end} of {source.Range.End}, with the group at {_groupOffsets[number]}.");
    }
}
