using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Schedules;
using Walrus.Protocol;
using Walrus.Storage;
using Walrus.Testing;

namespace Walrus.Node.Tests.Clustering;

public sealed class PartitionSchedulerTests
{
    [Theory]
    [InlineData(ScheduleNames.Paused, "true", "")]
    [InlineData(ScheduleNames.Delay, "3600000", "")]
    [InlineData(ScheduleNames.Target, "other", "other later")]
    [InlineData(ScheduleNames.Retention, "0", "due later")]
    public async Task Record_ProducedAfterAConfigChangeInTheSameRound_GetsTheNewConfig(string name, string value, string appendedTo)
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection client = await node.ConnectAsync();
        (await client.AskAllAsync("REGISTER due", "REGISTER other", "REGISTER later")).ShouldBe(["OK", "OK", "OK"]);
        (ScheduleView view, DataPlane data, List<TopicName> appends) = (new(node.Part.View), node.Part.Data, []);
        view.Set(ScheduleNames.Target, "due");

        // The first round reads the clock after the configs and before the records.
        Lazy<Task> change = new(() =>
        {
            view.Set(name, value);
            return client.AskAsync("PUT later reminder");
        });
        ScheduleContext context = new(view, new(ReadClockAsync, TimeProvider.System), data.ScheduleMemory, TimeProvider.System,
            NullLogger.Instance)
        {
            Committed = data.Committed,
            Uncommitted = data.Reader,
            Ends = data.Ends,
            IsLed = data.Ends.IsLedAsync,
            Append = (topic, _, _) =>
            {
                appends.Add(topic.Name);
                return Task.FromResult(new Attempt<AppendedBatch>(new(Offset.Zero, 1)));
            },
            DeleteRecords = static _ => Task.CompletedTask,
            IsDeletionPaused = static () => false,
        };
        PartitionScheduler scheduler = new(context, view.Topic.PartitionId(0), view.Topic.Partitions[0].Last.LeaderEpoch);
        using CancellationTokenSource stop = new();

        Task running = scheduler.RunAsync(stop.Token);
        await Wait.UntilAsync(() => scheduler.Status is { IsComplete: true } status && (appendedTo.Length == 0 || status.Pending == 0));
        await stop.CancelAsync();

        await Should.ThrowAsync<OperationCanceledException>(running);
        string.Join(' ', appends).ShouldBe(appendedTo);

        async Task<EntryTimestamp?> ReadClockAsync(CancellationToken cancellationToken)
        {
            await change.Value.WaitAsync(cancellationToken);
            return EntryTimestamp.From(TimeProvider.System.GetUtcNow());
        }
    }

    /// <summary>Only this view has the topic's schedule configs, so the node starts no scheduler of its own.</summary>
    private sealed class ScheduleView(IClusterView real) : IClusterView
    {
        public NodeIncarnation Own => real.Own;

        public ClusterMetadata State { get; private set; } = real.State;

        public TopicMetadata Topic => State.FindTopic(new TopicName("later"))!;

        public bool IsLive(NodeId node) => real.IsLive(node);

        public Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken) =>
            Task.Delay(Timeout.Infinite, cancellationToken);

        public void Set(string name, string value)
        {
            TopicConfiguration changed = Topic.Configuration with { Extra = Topic.Configuration.Extra.With(name, value)! };
            State = State with { Topics = State.Topics.SetItem(Topic.Id, Topic with { Configuration = changed }) };
        }
    }
}
