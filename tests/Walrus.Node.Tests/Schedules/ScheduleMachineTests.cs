using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster;
using Walrus.Cluster.Schedules;
using Walrus.Protocol;
using Walrus.Storage;
using Checkpoint = Walrus.Cluster.Schedules.Checkpoint;

namespace Walrus.Node.Tests.Schedules;

public sealed class ScheduleMachineTests
{
    private const long Epoch = 1_800_000_000_000;

    private readonly ScheduleMemory _memory = new(new StateBudget("", 20_000, NullLogger.Instance));
    private readonly List<Entry> _log = [];
    private readonly List<long> _delivered = [];
    private ScheduleFacts _facts = new(TimeSpan.Zero, Epoch, Offset.Zero, DelayMs: 0, MayDeliver: true);
    private Func<ScheduleAction, bool> _fails = static _ => false;
    private TimeSpan _timeout;

    [Fact]
    public void Round_WithADueRecord_DeliversItBeforeItsCheckpointAndWaitsForTheNext()
    {
        Append(Epoch + 7_000);
        Append(Epoch);

        RunRound(NewMachine()).ShouldBe("LoadCheckpoint Scan Scan Deliver SaveCheckpoint");

        _delivered.ShouldBe([1]);
        _timeout.ShouldBe(TimeSpan.FromSeconds(7));
    }

    [Fact]
    public void Checkpoint_ThatFails_HoldsBackTheNextBatchAndIsRetriedOnlyAsLeader()
    {
        ScheduleMachine machine = NewMachine();
        Append(Epoch);
        _fails = static action => action is ScheduleAction.SaveCheckpoint;
        RunRound(machine);
        Append(Epoch);

        RunRound(machine).ShouldBe("SaveCheckpoint");

        machine.Status.Failure.ShouldNotBeNull();
        _ = machine.BeginRound();
        machine.Next(_facts).ShouldBeOfType<ScheduleAction.SaveCheckpoint>().FollowsBatch.ShouldBeFalse();
    }

    [Fact]
    public void Checkpoint_OfAFormerLeaderThatArrivesLate_IsReplacedSoThatTheNextLeaderRepeatsNothing()
    {
        ScheduleMachine machine = NewMachine();
        Append(Epoch);
        RunRound(machine);
        Add(ScheduleProgress.None.ToCheckpoint());

        RunRound(machine).ShouldContain("SaveCheckpoint");

        RunRound(machine).ShouldBe("Scan");
        RunRound(NewMachine());
        _delivered.ShouldBe([0]);
    }

    [Fact]
    public void CachedRecord_WhileTheLogIsUnreadable_IsDelivered()
    {
        ScheduleMachine machine = NewMachine();
        Append(Epoch + 1);
        RunRound(machine);
        _facts = _facts with { Now = Epoch + 1 };
        _fails = static action => action is ScheduleAction.Scan;

        RunRound(machine).ShouldBe("Scan Deliver SaveCheckpoint");
    }

    [Fact]
    public void Records_LargerThanTheBudget_AreNotReadAheadAndAreDeliveredWithTheRoundsMemory()
    {
        ScheduleMachine machine = NewMachine();
        Array.ForEach([400_000, 900_000, 10, 900_000], bytes => Append(Epoch + 5_000, bytes));
        RunRound(machine).ShouldNotContain("Reload");
        _timeout.ShouldBe(TimeSpan.FromSeconds(5));
        machine.BeginRound().ShouldBeGreaterThan(4 * 900_000);
        _facts = _facts with { Now = Epoch + 5_000 };

        RunUntilIdle(machine);

        _delivered.ShouldBe([0, 1, 2, 3]);
        _memory.Bytes.ShouldBe(0);
    }

    [Fact]
    public void RejectedRecords_UnderRestartsAndNewRules_ArePassedAndLaterDeliveredOnce()
    {
        for (int seed = 0; seed < 100; seed++)
        {
            _log.Clear();
            _delivered.Clear();
            Random random = new(seed);
            ScheduleMemory.Account account = new(new ScheduleMemory(new StateBudget("", 4_000, NullLogger.Instance)));
            ScheduleMachine machine = new(account);
            for (int tick = 0; tick < 100; tick++)
            {
                RecordFaults rejected = random.Next(10) == 0 ? _facts.Rejected ^ RecordFaults.NoKey : _facts.Rejected;
                _facts = _facts with { Now = Epoch + (tick * 1_000), Rejected = rejected };
                Append(_facts.Now + (1_000 * random.Next(-20, 20)), hasKey: random.Next(3) > 0);
                machine = random.Next(10) == 0 ? new(account) : machine;

                RunUntilIdle(machine);

                Entry[] pending = [.. Scheduled().ExceptBy(_delivered, static record => record.Offset.Value)];
                machine.Status.Pending.ShouldBe(pending.Length, $"seed {seed}");
                pending.ShouldAllBe(record => record.DueTime(0) > _facts.Now || (record.Key == null && rejected != RecordFaults.None));
            }

            _facts = _facts with { Now = Epoch + 1_000_000, Rejected = RecordFaults.None };
            RunUntilIdle(machine);
            _delivered.Order().ShouldBe(Scheduled().Select(static record => record.Offset.Value), $"seed {seed}");
        }
    }

    [Fact]
    public void Checkpoint_AfterPassingARejectedRecord_HasVersionTwo()
    {
        _facts = _facts with { Rejected = RecordFaults.NoKey | RecordFaults.NoSpace };
        Append(Epoch, hasKey: false);
        Append(Epoch);

        RunRound(NewMachine());

        Encoding.ASCII.GetString(_log[^1].Value.Span).ShouldBe("2 0 2 1800000000000 1 0 1");
    }

    private ScheduleMachine NewMachine() => new(new ScheduleMemory.Account(_memory));

    private IEnumerable<Entry> Scheduled() => _log.Where(static record => ScheduleProgress.TryRead(record) is null);

    private void Add(Entry record) => _log.Add(record with { Offset = new Offset(_log.Count) });

    private void Append(long due, int bytes = 0, bool hasKey = true) => Add(new Entry(default, default, new byte[bytes])
    {
        Key = hasKey ? new byte[1] : default(ReadOnlyMemory<byte>?),
        Headers = [new(ScheduleNames.DeliverAtHeader, Encoding.ASCII.GetBytes($"{due}"))],
    });

    private void RunUntilIdle(ScheduleMachine machine)
    {
        int rounds = 0;
        do
        {
            RunRound(machine);
            (++rounds).ShouldBeLessThan(100);
        }
        while (_timeout == TimeSpan.Zero);
    }

    /// <summary>Performs a round's actions on the list of records, and returns their names.</summary>
    private string RunRound(ScheduleMachine machine)
    {
        List<string> actions = [];
        _ = machine.BeginRound();
        while (true)
        {
            ScheduleAction action = machine.Next(_facts);
            if (action is ScheduleAction.Wait wait)
            {
                _timeout = wait.Timeout;
                return string.Join(' ', actions);
            }

            actions.Add(action.GetType().Name);
            actions.Count.ShouldBeLessThan(1_000);
            Perform(machine, action);
            _memory.Bytes.ShouldBeLessThanOrEqualTo(20_000);
        }
    }

    private void Perform(ScheduleMachine machine, ScheduleAction action)
    {
        switch (action)
        {
            case var _ when _fails(action):
                machine.OnFailed(action, "injected");
                break;
            case ScheduleAction.Scan scan:
                machine.OnScanned(Read(scan.From));
                break;
            case ScheduleAction.Reload reload:
                machine.OnReloaded(Read(reload.From));
                break;
            case ScheduleAction.Deliver batch:
                long[] offsets = [.. batch.Records.Take(3).Select(static record => record.Offset.Value)];
                _delivered.AddRange(offsets);
                machine.OnDelivered(offsets.Length, new LastCopy(Guid.Empty, Offset.Zero, "origin"));
                break;
            case ScheduleAction.SaveCheckpoint checkpoint:
                Add(checkpoint.Record);
                machine.OnSaved(_log[^1].Offset);
                break;
            default:
                Entry? last = _log.FindLast(static record => ScheduleProgress.TryRead(record) is not null);
                ScheduleProgress progress = last is null ? ScheduleProgress.None : ScheduleProgress.TryRead(last)!;
                machine.OnLoaded(new Checkpoint(progress, last?.Offset ?? Offset.Zero, LastCopy: null));
                break;
        }
    }

    private PartitionRead Read(Offset from)
    {
        Entry[] records = [.. _log.Skip((int)from.Value).Take(4)];
        PartitionReadStatus status = records is [] ? PartitionReadStatus.AtEnd : PartitionReadStatus.Entries;
        return new PartitionRead(status, records, Offset.Zero) { Next = from + records.Length };
    }
}
