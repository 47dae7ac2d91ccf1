using System.Text;
using Walrus.Cluster;
using Walrus.Cluster.Schedules;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Node.Tests.Schedules;

public sealed class ScheduleTableTests
{
    private const long Epoch = 1_800_000_000_000;
    private const long Hour = 3_600_000;

    private readonly List<Entry> _log = [];
    private readonly List<Offset> _delivered = [];
    private long _read;

    [Fact]
    public void Records_UnderRestartsClockJumpsAndNewDelays_AreDeliveredOnceAndInOrder()
    {
        for (int seed = 0; seed < 150; seed++)
        {
            _log.Clear();
            _delivered.Clear();
            (Random random, ScheduleTable table, long skew) = (new(seed), new(ScheduleProgress.None, 0, blockBytes: 3_000), 0);
            for (int tick = 0; tick < 150; tick++)
            {
                long now = Epoch + (tick * 1_000);
                Append(now, random.Next(3) == 0 ? null : now + (1_000 * random.GetItems([-40, 0, 2, 10, 60, 200], 1)[0]));
                ScheduleWindow window = new(now + skew, random.Next(4_000));
                Read(table, window, random.Next(8));
                List<Entry> pending = [.. _log.Take((int)table.Position.Value).ExceptBy(_delivered, static one => one.Offset)];
                table.Pending.ShouldBe(pending.Count);
                Entry[] batch = Deliver(table, window.Now, random.Next(4));
                batch.Select(one => DueKey.Of(one, table.DelayMs)).ShouldBe(
                    pending.Select(one => DueKey.Of(one, table.DelayMs)).Where(key => key.Time <= window.Now).Order().Take(batch.Length));
                if (random.Next(25) == 0)
                {
                    _log.Add(table.Progress.ToCheckpoint() with { Offset = new Offset(_log.Count) });
                    _delivered.Add(_log[^1].Offset);
                    table = new(ScheduleProgress.TryRead(_log[^1])!, random.Next(3) * 20_000, blockBytes: 3_000);
                    skew = random.GetItems([0, 0, -50_000, 500_000], 1)[0];
                }
            }

            Drain(table, new(Epoch + Hour, 2_000));
            _delivered.Order().ShouldBe(_log.Select(static one => one.Offset), $"seed {seed}");
            (table.CachedBytes + table.IndexBytes, table.Progress.Start, table.Progress.Steps.Length)
                .ShouldBe((0, new Offset(_log.Count), 0));
        }
    }

    [Fact]
    public void DueRecord_AmongManyDistantOnes_NeedsOneBlockAndLittleMemory()
    {
        ScheduleTable table = new(ScheduleProgress.None, 0);
        for (int offset = 0; offset < 100_000; offset++)
        {
            Append(Epoch, Epoch + (offset == 54_321 ? Hour : 100 * Hour));
        }

        Drain(table, new(Epoch, CacheBytes: long.MaxValue));
        (table.Pending, table.CachedBytes + table.IndexBytes < 20_000).ShouldBe((100_000, true));
        _read = 0;

        Drain(table, new(Epoch + Hour, CacheBytes: long.MaxValue));

        _delivered.ShouldBe([new Offset(54_321)]);
        _read.ShouldBeLessThan(2_000);
    }

    [Fact]
    public void Backfill_FromNewToOld_KeepsOneStep()
    {
        ScheduleTable table = new(ScheduleProgress.None, 0);
        Append(Epoch, Epoch + Hour);
        for (int age = 0; age < 100; age++)
        {
            Append(Epoch, Epoch - age);
            Drain(table, new(Epoch, _log[0].HeapBytes() + 1));
        }

        Encoding.ASCII.GetString(table.Progress.ToCheckpoint().Value.Span).ShouldBe("1 0 101 1800000000000 1 0");
    }

    [Fact]
    public void Checkpoint_WithRandomChanges_IsIgnoredOrCoversOnlyEarlierRecords()
    {
        Random random = new(1);
        Entry checkpoint = new ScheduleProgress(new(12), [new(new(40), new(Epoch, new(30)), 5)]).ToCheckpoint() with { Offset = new(41) };
        for (int round = 0; round < 5_000; round++)
        {
            byte[] text = checkpoint.Value[..^random.Next(3)].ToArray();
            text[random.Next(text.Length)] = "0159 -\0x"u8[random.Next(8)];

            ScheduleProgress progress = ScheduleProgress.TryRead(checkpoint with { Value = text }) ?? ScheduleProgress.None;

            progress.IsPending(new Entry(new Offset(42), default, default)).ShouldBeTrue();
        }
    }

    [Fact]
    public void Record_EvictedAndCachedAgainInOneReload_IsDelivered()
    {
        Append(Epoch, Epoch + 1);
        Append(Epoch, Epoch + 2);
        ScheduleTable table = new(ScheduleProgress.None, 0);
        ScheduleWindow window = new(Epoch + 2, _log[0].HeapBytes() * 5 / 2);
        table.Scan([_log[0]], new Offset(1), window with { CacheBytes = 0 });
        table.Scan([_log[1]], new Offset(2), window);
        table.BeginReload(window).ShouldBe(Offset.Zero);
        table.Reload([_log[0]], new Offset(1), window with { CacheBytes = _log[0].HeapBytes() + 1 });
        table.Reload([_log[1]], new Offset(2), window);

        Drain(table, window);

        _delivered.ShouldBe([Offset.Zero, new Offset(1)]);
    }

    private void Append(long timestamp, long? due) => _log.Add(new Entry(new Offset(_log.Count), new EntryTimestamp(timestamp), default)
    {
        Headers = due is null ? [] : [new(ScheduleNames.DeliverAtHeader, Encoding.ASCII.GetBytes($"{due}"))],
    });

    private void Read(ScheduleTable table, ScheduleWindow window, int count)
    {
        List<Entry> records = From(table.Position);
        table.Scan(records, table.Position + records.Count, window);
        if (table.BeginReload(window) is { } from)
        {
            records = From(from);
            table.Reload(records, from + records.Count, window);
        }

        table.CachedBytes.ShouldBeLessThanOrEqualTo(window.CacheBytes);

        List<Entry> From(Offset first)
        {
            int available = Math.Min(count, _log.Count - (int)first.Value);
            _read += available;
            return _log.GetRange((int)first.Value, available);
        }
    }

    private Entry[] Deliver(ScheduleTable table, long now, int count)
    {
        Entry[] batch = [.. table.PeekDue(now).Take(count)];
        if (batch is not [])
        {
            table.Complete(batch.Length);
            _delivered.AddRange(batch.Select(static one => one.Offset));
        }

        return batch;
    }

    private void Drain(ScheduleTable table, ScheduleWindow window)
    {
        for (int round = 0; table.Position.Value < _log.Count || table.NextTime(window) <= window.Now; round++)
        {
            round.ShouldBeLessThan(10_000);
            Read(table, window, count: 100);
            _ = Deliver(table, window.Now, count: 100);
        }
    }
}
