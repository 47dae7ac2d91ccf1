using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Schedules;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Checks that the records of one batch for a schedule topic can be delivered later.</summary>
internal sealed class ScheduleCheck(ScheduleSettings settings, ClusterMetadata state, long now)
{
    private const string Header = ScheduleNames.DeliverAtHeader;

    /// <summary>Limits the size of the response, which repeats the problem for each record.</summary>
    private const int RejectedMax = 100;

    private int _index;

    /// <summary>Null if it does not exist.</summary>
    public TopicMetadata? Target { get; } = state.FindTopic(settings.Target);

    /// <summary>Why the batch is rejected, or null.</summary>
    public string? Problem { get; private set; } = settings.FindTargetProblem(state);

    /// <summary>The indexes of the first rejected records.</summary>
    public List<int> Rejected { get; } = [];

    /// <summary>Why a record without a key is rejected, or null.</summary>
    public string? KeyProblem => Target is { Configuration.Extra.IsCompacted: true }
        ? $"a record has no key, but the schedule's target {settings.Target} is compacted and requires one"
        : null;

    /// <summary>Checks the next record. Returns false once further records need no check.</summary>
    public bool Add(in EntryView view, bool getsAppendTime)
    {
        if (FindProblem(view.ToEntry(), getsAppendTime) is { } problem)
        {
            Problem ??= problem;
            Rejected.Add(_index);
        }

        _index++;
        return Rejected.Count < RejectedMax;
    }

    private string? FindProblem(Entry record, bool getsAppendTime) => record.FindHeader(Header) switch
    {
        _ when record.Key is null && KeyProblem is { } problem => problem,
        _ when record.FindHeader(ScheduleNames.CheckpointHeader) is not null =>
            $"only the broker may write the header {ScheduleNames.CheckpointHeader}: copy a schedule topic with `walrus-cli mirror`",
        _ when record.FindMiscasedHeader() is { } name => $"the header {name} would not delay the record: write its name as {Header}",
        _ when ScheduledRecords.FaultsOf(record).HasFlag(RecordFaults.NoSpace) =>
            $"a record has no space for the header {ScheduleNames.ScheduledFromHeader}: send fewer headers or a smaller value",
        null => settings.DelayMs > 0 && !getsAppendTime && record.Timestamp.UnixMilliseconds < ScheduledRecords.TimeMin
            ? $"a record has no timestamp in Unix milliseconds to start its delay from: set one, or the header {Header}"
            : null,
        var header => ScheduledRecords.TimeIn(header) is not { } time
            ? $"the header {Header} is not a time from 1973 to 9999: set Unix milliseconds as decimal text, such as {now}"
            : time - now > settings.DelayMaxMs
                ? $"the header {Header} is {time - now} ms ahead, but {ScheduleNames.DelayMax} is {settings.DelayMaxMs}: "
                    + $"raise it with `walrus-cli topics schedule {settings.Target} --max-delay TIME`"
                : null,
    };
}
