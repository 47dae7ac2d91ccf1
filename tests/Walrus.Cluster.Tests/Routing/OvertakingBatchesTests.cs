using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Routing.Fakes;
using Walrus.Storage;
using Walrus.Storage.Format;
using Walrus.Testing;
using static Walrus.Cluster.Tests.Scene;
using PartitionId = Walrus.Cluster.Metadata.PartitionId;

namespace Walrus.Cluster.Tests.Routing;

public sealed class OvertakingBatchesTests
{
    private readonly ManualTime _time = new();
    private readonly FakeView _view = new(Life(1));
    private readonly Leader _leader = new();
    private readonly OvertakingBatches _batches;

    public OvertakingBatchesTests()
    {
        _view.Learn(Of(3).State);
        _batches = new OvertakingBatches(_leader, _view, _time);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public async Task Batches_ThatOvertakeTheirPredecessor_AreStoredAfterIt(int late)
    {
        await Task.WhenAll(Enumerable.Range(0, late).Select(sequence => AppendAsync(sequence)));
        Task<AppendOutcome> second = AppendAsync(late + 1);
        Task<AppendOutcome> third = AppendAsync(late + 2, isFirstInFlight: false);

        AppendOutcome[] outcomes = await Task.WhenAll(AppendAsync(late), second, third).Soon();

        outcomes.Select(static outcome => outcome.Offset.Value).ShouldBe([late, late + 1, late + 2]);
        _leader.Values.ShouldBe(Enumerable.Range(0, late + 3).Select(static value => (byte)value));
    }

    [Theory]
    [InlineData(true, AppendStatus.OutOfOrder)]
    [InlineData(false, AppendStatus.Acknowledged)]
    public async Task Batch_WhosePredecessorNeverArrives_GetsTheLeadersResult(bool isKnown, AppendStatus status)
    {
        await AppendAsync(0, producer: isKnown ? 7 : 8);
        Task<AppendOutcome> waiting = AppendAsync(5);
        waiting.IsCompleted.ShouldBeFalse();

        _time.Advance(OvertakingBatches.WaitMax);

        (await waiting.Soon()).Status.ShouldBe(status);
        _leader.WasLastTentative.ShouldBeFalse();
    }

    [Fact]
    public async Task Batch_WithUnderAMillisecondLeft_StopsWaiting()
    {
        await AppendAsync(0);
        Task<AppendOutcome> waiting = AppendAsync(5);
        _time.Advance(OvertakingBatches.WaitMax - TimeSpan.FromMicroseconds(500));

        await Task.Run(() => AppendAsync(1)).Soon();

        (await waiting.Soon()).Status.ShouldBe(AppendStatus.OutOfOrder);
    }

    [Fact]
    public async Task Batch_ThatReusesSequenceNumbers_IsRejectedWithoutWaiting()
    {
        await AppendAsync(0);

        (await AppendAsync(0, count: 2).Soon()).Status.ShouldBe(AppendStatus.OutOfOrder);
        _leader.WasLastTentative.ShouldBeFalse();
    }

    [Fact]
    public async Task Batch_OnASingleNode_DoesNotWait()
    {
        _view.Learn(Of(1).State);

        (await AppendAsync(5).Soon()).Status.ShouldBe(AppendStatus.Acknowledged);
    }

    [Fact]
    public async Task Batch_BeyondTheMemoryLimit_DoesNotWaitUntilMemoryIsFree()
    {
        Task<AppendOutcome> first = AppendAsync(1, bytes: OvertakingBatches.WaitingBytesMax / 2);

        (await AppendAsync(1, producer: 8, bytes: OvertakingBatches.WaitingBytesMax / 2).Soon()).Status.ShouldBe(AppendStatus.Acknowledged);

        await Task.WhenAll(AppendAsync(0), first).Soon();
        AppendAsync(1, producer: 9, bytes: OvertakingBatches.WaitingBytesMax / 2).IsCompleted.ShouldBeFalse();
    }

    /// <summary>The batch's last byte is its sequence number. Its buffer is cleared after the call, as a connection reuses it.</summary>
    private Task<AppendOutcome> AppendAsync(int sequence, long producer = 7, int count = 1, int bytes = 1, bool isFirstInFlight = true)
    {
        byte[] buffer = new byte[BatchHeader.Bytes + bytes];
        new BatchHeader
        {
            BatchLength = buffer.Length - BatchHeader.UncountedBytes,
            ProducerId = producer,
            BaseSequence = sequence,
            Count = count,
            LastOffsetDelta = count - 1,
        }.Write(buffer);
        buffer[^1] = (byte)sequence;
        ReadyBatch.TryTrust(buffer, out ReadyBatch batch).ShouldBeTrue();
        BatchAppend append = new(batch, AckPolicy.Quorum) { IsFromKafka = true, TakesUnknownProducers = isFirstInFlight };
        Task<AppendOutcome> outcome = _batches.AppendAsync(Partition(1), append).AsTask();
        Array.Clear(buffer);
        return outcome;
    }

    private sealed class Leader : IPartitionAppender
    {
        private readonly Lock _gate = new();
        private readonly Dictionary<ProducerId, int> _next = [];

        public List<byte> Values { get; } = [];

        public bool WasLastTentative { get; private set; }

        public ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in BatchAppend append)
        {
            ProducerStamp stamp = append.Batch.Producer!.Value;
            lock (_gate)
            {
                WasLastTentative = append.IsTentative;
                bool isKnown = _next.TryGetValue(stamp.Id, out int next);
                if (stamp.First.Value != next && (isKnown || !append.TakesUnknownProducers))
                {
                    return new(new AppendOutcome(isKnown ? AppendStatus.OutOfOrder : AppendStatus.UnknownProducer) { Number = next });
                }

                _next[stamp.Id] = stamp.First.Value + append.Batch.Count;
                Values.Add(append.Batch.Bytes.Span[^1]);
                return new(new AppendOutcome(AppendStatus.Acknowledged, new Offset(Values.Count - 1)));
            }
        }

        public ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in ReadOnlySequence<byte> value) =>
            throw new InvalidOperationException("Only batches are expected.");

        public ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in SequencedEntries entries) =>
            throw new InvalidOperationException("Only batches are expected.");
    }
}
