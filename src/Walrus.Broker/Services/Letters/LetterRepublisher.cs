using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Schedules;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Returns the jobs of claimed letters to their topic, as <see cref="HiddenRecords"/> of their queue.</summary>
internal sealed partial class LetterRepublisher(IClusterView view, Func<RecordMover> newMover, CommittedEnds ends, ILogger log)
{
    /// <summary>Returns why a topic cannot take a retried job, or null.</summary>
    public static string? FindProblem(TopicMetadata topic) => topic switch
    {
        { Configuration.Extra.IsCompacted: true } => $"topic {topic.Name} is compacted, so a newer value of its key would remove a job",
        { IsSchedule: true } => $"topic {topic.Name} is a schedule topic",
        _ => null,
    };

    /// <inheritdoc cref="ILetterSink.PrepareAsync"/>
    public async Task<LetterBatch?> PrepareAsync(PartitionId letters, CursorName group, ImmutableArray<FailedDelivery> claims)
    {
        RecordMover reader = newMover();
        Jobs? jobs = null;
        foreach (FailedDelivery claim in claims)
        {
            Result<Entry?> letter = await reader.FindAsync(letters, claim.Offset, group: null);
            Result<Job?> job = letter.Map(static _ => default(Job));
            if (letter is { Error: null, Value: { } record } && (jobs?.Queue ?? FindQueue(letters.Topic, group, record)) is { } queue)
            {
                jobs ??= new Jobs(queue, newMover(), ends);
                job = await jobs.FindAsync(record, claim);
            }

            if (job.Error is { Code: not BrokerErrorCode.Invalid } error)
            {
                LogFailed(view.State.NameOf(letters), error.Message);
                return null;
            }

            if (job.Error is not null || job.Value is null)
            {
                return new LettersToReopen([claim.Offset]);
            }

            if (!jobs!.TryAdd(job.Value, mustFit: claim.Stamp is not null))
            {
                break;
            }
        }

        return new LettersToWrite([.. jobs!.All.Select(static job => job.Letter)], stamp => AppendAsync(letters, jobs, stamp));
    }

    /// <summary>Returns null unless the letter's topic can take it, and its queue is the one that the group belongs to.</summary>
    private LetterQueue? FindQueue(TopicId letters, CursorName group, Entry letter)
    {
        ClusterMetadata state = view.State;
        if (DeadLetterFormat.QueueOf(letter) is not var (name, queue)
            || state.FindTopic(name) is not { } source
            || state.FindTopic(letters) is not { } topic
            || FindProblem(source) is not null)
        {
            return null;
        }

        return LetterGroups.Of(name, queue) == group ? new LetterQueue(source, queue, topic) : null;
    }

    /// <summary>Each partition gets one batch with the stamp.</summary>
    private async Task<bool> AppendAsync(PartitionId letters, Jobs jobs, LetterStamp? stamp)
    {
        RecordMover mover = newMover();
        Result<AppendedBatch>[] results = await Task.WhenAll(jobs.All.GroupBy(static job => job.Partition, static job => job.Record)
            .Select(batch => mover.AppendAsync(jobs.Queue.Source, batch.Key, batch, stamp)));
        if (results.Select(static result => result.Error).OfType<BrokerError>().FirstOrDefault() is { } error)
        {
            LogFailed(view.State.NameOf(letters), error.Message);
            return false;
        }

        return true;
    }

    [LoggerMessage(2318, LogLevel.Warning, "Dead letters of {Partition} cannot return to their queue yet, and are retried: {Reason}")]
    private partial void LogFailed(string partition, string reason);

    private sealed record Job(Offset Letter, int Partition, Entry Record);

    /// <summary>The jobs of one batch of letters.</summary>
    private sealed class Jobs(LetterQueue queue, RecordMover mover, CommittedEnds ends)
    {
        private readonly LetterRecords _records = new(queue, mover, ends);
        private long _bytes;

        public LetterQueue Queue => queue;

        public List<Job> All { get; } = [];

        public bool TryAdd(Job job, bool mustFit)
        {
            _bytes += RecordMover.SizeOf(job.Record);
            if (_bytes > RecordMover.BatchBytes && All.Count > 0 && !mustFit)
            {
                return false;
            }

            All.Add(job);
            return true;
        }

        /// <summary>The value is null if the job no longer exists.</summary>
        public async ValueTask<Result<Job?>> FindAsync(Entry letter, FailedDelivery claim)
        {
            if (queue.Parse(letter) is not { } parsed)
            {
                return default(Job);
            }

            ValueTask<Result<Entry?>> search = RetryClaims.IsEdited(claim) ? FindEditAsync(claim) : _records.FindAsync(new(letter, parsed));
            Result<Entry?> found = await search;
            return found.Map(record => record is null ? null : new Job(letter.Offset, _records.PartitionOf(parsed), Hide(record)));
        }

        private Entry Hide(Entry record) => HiddenRecords.Hide(DeadLetterFormat.Revive(record, queue.Group), queue.Group);

        private async ValueTask<Result<Entry?>> FindEditAsync(FailedDelivery claim)
        {
            if (RetryClaims.FindEdit(claim) is not var (partition, offset) || partition >= queue.Source.Partitions.Length)
            {
                return default(Entry);
            }

            return await mover.FindAsync(queue.Source.PartitionId(partition), offset, queue.ClosingGroup.Value);
        }
    }
}
