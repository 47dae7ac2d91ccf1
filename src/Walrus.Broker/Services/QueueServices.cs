using Microsoft.Extensions.Logging;
using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Schedules;

namespace Walrus.Broker.Services;

/// <summary>The services of work queues and scheduled delivery. The simulator runs them too.</summary>
internal sealed class QueueServices
{
    public QueueServices(IClusterView view, LogServices log, DataPlane data, TimeProvider time, ILoggerFactory logging)
    {
        OffsetResolver offsets = new(log.Lookup, data.Ends, data.Reader, data.Committed);
        Groups = data.Groups;
        Configs = new QueueConfigService(view, log.Lookup, log.Metadata);
        KafkaGroupClient kafka = new(view, new(view, data.KafkaRelay, time));
        Shares = new ShareGroupService(view, Groups, Configs, offsets, kafka, time);
        Restorer = new GroupRestorer(data, kafka, Configs);
        Admin = new GroupAdminService(log.Lookup, Groups, data.Ends, data.Committed) { Configs = Configs, Shares = Shares };
        LetterTopics letterTopics = new(view, log.Topics, Configs);
        QueueStarts starts = new(view, log.Lookup, kafka, data.Ends);
        Setup = new QueueSetupService(view, log.Topics, letterTopics, Configs, starts, Groups);
        Declarations = new QueueDeclarationService(view, Configs, letterTopics);
        ClosedLetterStore closed = new(data.Cursors, Groups);
        Letters = new DeadLetterService(view, offsets, data.Ends, closed, NewMover, time)
        {
            FindSettings = Configs.FindAsync,
            CheckQueue = async (topic, group) => (await Admin.DescribeAsync(topic, group)).Error,
        };
        OldestRecords oldest = new(view, data.Committed, time);
        OpenLetterCounter counter = new(view, data.Ends, closed, NewMover, time);
        Operations = new QueueOperations(view, log.Lookup, Groups, counter, oldest, time) { LetterTopics = letterTopics };
        Monitor = new GroupMonitor(view, data, Operations, oldest, time, logging.CreateLogger<GroupMonitor>());
        counter.LettersLost = Monitor.ReportLostLetters;
        log.Topics.CheckDependents = new DependentTopics(view, log.Lookup, Groups).CheckDeletionAsync;
        DeadLetterWriter writer = new(view, log, NewMover, data.DeadLetters, time, logging.CreateLogger<DeadLetterWriter>())
        {
            Topics = letterTopics,
            Republisher = new LetterRepublisher(view, NewMover, data.Ends, logging.CreateLogger<LetterRepublisher>()),
        };
        LetterWatch = new OpenLetterWatch(view, data, counter, time, logging.CreateLogger<OpenLetterWatch>());
        writer.Written = LetterWatch.Trigger;
        data.ServeQueues(() => log.Lookup.TryCatchUpAsync().AsTask(), writer, starts.FindAsync);
        data.ServeSchedules(new(view, data.ScheduleClock, data.ScheduleMemory, time, logging.CreateLogger<ScheduleHost>())
        {
            Committed = data.Committed,
            Uncommitted = data.Reader,
            Ends = data.Ends,
            IsLed = data.Ends.IsLedAsync,
            Append = new RecordMover(data.Committed, log.Produce, data.ScheduleClock).AppendSomeAsync,
            DeleteRecords = starts => log.Topics.DeleteRecordsAsync(starts).AsTask(),
            IsDeletionPaused = () => data.CompactionPause.IsActive,
        });

        RecordMover NewMover() => new(data.Committed, log.Produce, time);
    }

    public QueueRouter Groups { get; }

    public QueueConfigService Configs { get; }

    public GroupAdminService Admin { get; }

    public ShareGroupService Shares { get; }

    public GroupRestorer Restorer { get; }

    public QueueSetupService Setup { get; }

    public QueueDeclarationService Declarations { get; }

    public DeadLetterService Letters { get; }

    public QueueOperations Operations { get; }

    public GroupMonitor Monitor { get; }

    public OpenLetterWatch LetterWatch { get; }
}
