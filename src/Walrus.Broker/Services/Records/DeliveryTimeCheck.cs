using Walrus.Cluster.Metadata;
using Walrus.Cluster.Schedules;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Finds a record with a delivery time in a batch for an ordinary topic, whose consumers would get it too early.</summary>
internal sealed class DeliveryTimeCheck(TopicName topic, ClusterMetadata state, long now)
{
    private const string Header = ScheduleNames.DeliverAtHeader;

    /// <summary>How far the clock of the node that delivered a record can be ahead of this one's.</summary>
    private const long ClockSkewMs = 4_000;

    private static readonly string ScheduleSuffix = ScheduleNames.TopicFor("");

    private readonly Lazy<TopicMetadata?> _schedule = new(() => ScheduleConfigRules.SchedulesOf(state, topic).FirstOrDefault());

    /// <summary>Why the batch is rejected, or null.</summary>
    public string? Problem { get; private set; }

    /// <summary>The index of the rejected record.</summary>
    public int Index { get; private set; }

    /// <summary>A producer creates a missing schedule topic as an ordinary one, which would never deliver its records.</summary>
    private bool IsMissingSchedule => topic.Value.EndsWith(ScheduleSuffix, StringComparison.Ordinal);

    /// <summary>Checks the next record. Returns false once one is rejected.</summary>
    public bool Add(in EntryView view)
    {
        if (view.HeaderCount > 0 && IsRejected(view.ToEntry()))
        {
            Problem = $"a record has the header {Header}, but {topic} is not a schedule topic: {Fix()}";
            return false;
        }

        Index++;
        return true;
    }

    private bool IsRejected(Entry record)
    {
        if (record.FindHeader(record.FindMiscasedHeader() ?? Header) is not { } header)
        {
            return false;
        }

        if (IsMissingSchedule)
        {
            return true;
        }

        if (SchemaIdCheck.IsDeadLetter(record.Headers))
        {
            return false;
        }

        long? due = ScheduledRecords.TimeIn(header);
        if (record.FindHeader(ScheduleNames.ScheduledFromHeader) is null)
        {
            return due is null || due > now;
        }

        // Applications copy a delivered record's headers. Only a new time for a topic with a schedule asks for another delay.
        return due > now + ClockSkewMs && _schedule.Value is not null;
    }

    private string Fix()
    {
        if (IsMissingSchedule)
        {
            return $"run `walrus-cli topics schedule {topic.Value[..^ScheduleSuffix.Length]}`";
        }

        return _schedule.Value is { } schedule
            ? $"write the record to {schedule.Name}, or remove the header"
            : $"run `walrus-cli topics schedule {topic}` and write the record to {topic}{ScheduleSuffix}, or remove the header";
    }
}
