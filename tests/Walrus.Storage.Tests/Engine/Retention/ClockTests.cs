using Walrus.Storage.Tests.Engine.Merging;
using Walrus.Storage.Topics.Times;

namespace Walrus.Storage.Tests.Engine.Retention;

/// <summary>Retention by age beside clocks that are wrong: nothing young goes, nothing old stays.</summary>
public sealed class ClockTests
{
    private static readonly TimeSpan Week = TimeSpan.FromDays(7);
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    [Fact]
    public async Task Age_WhenTheClockIsSetWhileTheStoreIsOpen_GoesByElapsedTime()
    {
        TendedStore store = new();
        (LogEngine engine, PartitionLog log) = await BeginAsync(store);
        foreach (TimeSpan jump in (TimeSpan[])[Year, -2 * Year, Year])
        {
            store.Time.JumpWallClock(jump);
            await StaysAsync(store, engine, log, 0);
            await log.FillAsync(5, TendedStore.Length, first: (int)log.End.Value);
        }

        store.Time.JumpWallClock(-Year);
        store.Time.Stall(Week + TimeSpan.FromMinutes(1));
        await GoesAsync(store, log, 25);
        await engine.DisposeAsync().Soon();
    }

    [Fact]
    public async Task Age_WhenAStoreStartsWithAClockThatIsAhead_WaitsAnHourForSomebodyToSetItRight()
    {
        TendedStore store = new();
        (LogEngine engine, _) = await BeginAsync(store);
        await engine.DisposeAsync().Soon();

        store.Time.JumpWallClock(Year);
        engine = store.Open();
        PartitionLog log = engine.Topics[0].Partitions[0];
        const int ClockDoubtedEvent = 11;
        store.Log.Events.First(logged => logged.Id == ClockDoubtedEvent).Text.ShouldMention("365 days");
        await log.FillAsync(5, TendedStore.Length, first: 10);
        store.Time.Stall(TimeSpan.FromMinutes(58));
        await StaysAsync(store, engine, log, 0);
        store.Time.JumpWallClock(-Year);
        store.Time.Stall(TimeSpan.FromMinutes(5));
        await StaysAsync(store, engine, log, 0);

        // What was written in that hour is no year younger than it is, also after the next start.
        await log.FillAsync(1, TendedStore.Length, first: 15);
        await engine.DisposeAsync().Soon();
        engine = store.Open();
        log = engine.Topics[0].Partitions[0];
        store.Time.Stall(Week + TimeSpan.FromHours(1));
        await GoesAsync(store, log, 16);
        await engine.DisposeAsync().Soon();
    }

    [Fact]
    public async Task Age_WhenAStoreWasReallyClosedForLong_GoesAfterAnHour()
    {
        TendedStore store = new();
        (LogEngine engine, _) = await BeginAsync(store);
        await engine.DisposeAsync().Soon();

        store.Time.Stall(2 * Week);
        engine = store.Open();
        PartitionLog log = engine.Topics[0].Partitions[0];
        await log.FillAsync(5, TendedStore.Length, first: 10);
        store.Time.Stall(TimeSpan.FromMinutes(59));
        await StaysAsync(store, engine, log, 0);
        store.Time.Stall(TimeSpan.FromMinutes(2));
        await GoesAsync(store, log, 10);
        await StaysAsync(store, engine, log, 10);
        await engine.DisposeAsync().Soon();
    }

    [Fact]
    public async Task Age_OfEntriesThatWereStoredWhileTheClockWasAYearAhead_CountsFromThen()
    {
        TendedStore store = new();
        store.Time.JumpWallClock(Year);
        (LogEngine engine, _) = await BeginAsync(store);
        await engine.DisposeAsync().Soon();

        store.Time.JumpWallClock(-Year);
        engine = store.Open();
        PartitionLog log = engine.Topics[0].Partitions[0];
        store.Time.Stall(Week - TimeSpan.FromMinutes(1));
        await log.FillAsync(5, TendedStore.Length, first: 10);
        await StaysAsync(store, engine, log, 0);
        store.Time.Stall(TimeSpan.FromHours(1));
        await GoesAsync(store, log, 10);
        await engine.DisposeAsync().Soon();
    }

    /// <summary>
    /// Days of traffic with a start each day: what is a week old goes, through checkpoints, packs and merges, and what is younger does not.
    /// </summary>
    [Fact]
    public async Task Age_OverManyStarts_IsKept()
    {
        TendedStore store = new();
        (LogEngine engine, _) = await BeginAsync(store);
        await engine.DisposeAsync().Soon();
        for (int day = 1; day < 15; day++)
        {
            store.Time.Stall(TimeSpan.FromHours(23));
            engine = store.Open();
            PartitionLog log = engine.Topics[0].Partitions[0];
            store.Time.Stall(TimeSpan.FromHours(1));
            await log.FillAsync(10, TendedStore.Length, first: 10 * day);
            await GoesAsync(store, log, Math.Max(0, day - 7) * 10L);
            await engine.DisposeAsync().Soon();
            engine.Failure.ShouldBeNull();
        }
    }

    /// <summary>The append times of these partitions exceed their share of the checkpoint.</summary>
    [Fact]
    public async Task Age_OfOldTimestampsInAStoreWithManyPartitions_CountsFromTheAppendAfterARestart()
    {
        TendedStore store = new();
        await using (LogEngine first = store.Open())
        {
            Topic topic = await first.CreateTopicAsync(TestStore.Topic, partitions: 100).Soon();
            store.Time.JumpWallClock(-Year);
            await topic.Partitions[0].FillAsync(10, length: 10);
            store.Time.JumpWallClock(Year);
            await topic.Partitions[1].FillAsync(100, TendedStore.Length); // Fills several journal files.
        }

        await using LogEngine engine = store.Open();
        PartitionLog log = engine.Topics[0].Partitions[0];

        log.FindYounger(Week).ShouldBe(Offset.Zero);
        store.Time.Stall(Week + TimeSpan.FromMinutes(1));
        log.FindYounger(Week).ShouldBe(log.End);
    }

    [Fact]
    public async Task Age_OfACopy_IsThatOfTheOriginal()
    {
        TendedStore store = new();
        (LogEngine engine, PartitionLog log) = await BeginAsync(store);
        store.Time.Stall(TimeSpan.FromDays(3));
        await log.FillAsync(10, TendedStore.Length, first: 10);
        store.Time.Stall(TimeSpan.FromDays(3));
        TendedStore other = new() { FileBytes = 8 * LogOptions.JournalFileBytesMin };
        (LogEngine second, PartitionLog copy) = await other.OpenLogAsync();
        await second.SetRetentionAsync(second.Topics[0], new RetentionPolicy { AgeMax = Week }).Soon();
        while (copy.End < log.End)
        {
            using BatchReadResult read = log.ReadBatches(copy.End, 10_000, Visibility.Durable);
            ReplicaOrigin origin = new() { Ages = log.AgesOf(copy.End, log.End) };
            (await copy.AppendReplicaAsync(copy.End, read.Batches.Span, origin).Soon()).Outcome.ShouldBe(ReplicaAppendOutcome.Appended);
        }

        await copy.FillAsync(10, TendedStore.Length, first: 20);
        await StaysAsync(other, second, copy, 0);
        await second.DisposeAsync().Soon();
        second = other.Open();
        copy = second.Topics[0].Partitions[0];
        other.Time.Stall(TimeSpan.FromDays(1) + TimeSpan.FromHours(1));
        await GoesAsync(other, copy, 10);
        other.Time.Stall(TimeSpan.FromDays(3));
        await GoesAsync(other, copy, 20);
        other.Time.Stall(TimeSpan.FromDays(3));
        await GoesAsync(other, copy, 30);
        await second.DisposeAsync().Soon();
        await engine.DisposeAsync().Soon();
    }

    /// <summary>A broker applies retention itself, so its engine has no topic with a limit.</summary>
    [Fact]
    public async Task Pause_InAStoreWithoutRetentionLimits_EndsAfterAnHour()
    {
        TendedStore store = new();
        (LogEngine first, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(10, TendedStore.Length);
        await first.DisposeAsync().Soon();
        store.Time.JumpWallClock(2 * Week);
        await using LogEngine engine = store.Open();
        engine.DoubtsClock.ShouldBeTrue();

        store.Time.Stall(StoreClock.ClockDoubt);
        store.Time.Advance(EngineOpener.RetentionIntervalMin);

        await TendedStore.UntilAsync(() => !engine.DoubtsClock, "the pause has ended");
        engine.Topics[0].Partitions[0].FindYounger(Week).Value.ShouldBe(10);
    }

    private static async Task<(LogEngine Engine, PartitionLog Log)> BeginAsync(TendedStore store)
    {
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await engine.SetRetentionAsync(engine.Topics[0], new RetentionPolicy { AgeMax = Week }).Soon();
        await log.FillAsync(10, TendedStore.Length);
        return (engine, log);
    }

    private static async Task GoesAsync(TendedStore store, PartitionLog log, long start)
    {
        store.Time.Advance(EngineOpener.RetentionIntervalMin);
        await TendedStore.UntilAsync(() => log.Start.Value >= start, $"what is before {start} is too old");
        log.Start.Value.ShouldBe(start);
    }

    /// <summary>Another topic, which keeps only its last entry, tells that there was a look.</summary>
    private static async Task StaysAsync(TendedStore store, LogEngine engine, PartitionLog log, long start)
    {
        Topic looked = engine.FindTopic(new TopicName("zz")) ?? await engine.CreateTopicAsync(new TopicName("zz")).Soon();
        await engine.SetRetentionAsync(looked, new RetentionPolicy { BytesMax = 1 }).Soon();
        await looked.Partitions[0].FillAsync(2, 10);
        store.Time.Advance(EngineOpener.RetentionIntervalMin);
        await TendedStore.UntilAsync(() => looked.Partitions[0].Start.Value >= looked.Partitions[0].End.Value - 1, "there was a look");
        log.Start.Value.ShouldBe(start);
    }
}
