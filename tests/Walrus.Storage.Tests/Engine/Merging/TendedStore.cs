using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Walrus.Storage.Packing;
using Walrus.Storage.Packing.Merging;
using Walrus.Testing;
using Walrus.Testing.Disks;
using Walrus.Testing.Faults;

namespace Walrus.Storage.Tests.Engine.Merging;

/// <summary>A store on a simulated disk whose packs are merged from the second on, and holes punched from the first dead byte.</summary>
internal sealed class TendedStore
{
    public const string Root = "/store";
    public const int Length = 3_000;

    public TendedStore(SimFileSystem? disk = null)
    {
        Disk = disk ?? new SimFileSystem();
        Files = new FaultFileSystem(Disk);
    }

    public SimFileSystem Disk { get; }

    public FaultFileSystem Files { get; }

    public ManualTime Time { get; } = new();

    public MessageLog Log { get; } = new();

    /// <summary>How whoever opens it writes <see cref="Root"/>.</summary>
    public string Directory { get; init; } = Root;

    public MergeThresholds Merging { get; set; } = new(PacksMin: 2, HoleBytesMin: 1);

    public ArchiveThresholds Keeping { get; set; } = new();

    public FormatLevel? Level { get; init; }

    public int FilesMax { get; set; } = 3;

    public long FileBytes { get; set; } = LogOptions.JournalFileBytesMin;

    public long BytesPerSecond { get; set; } = LogOptions.BackgroundBytesPerSecondDefault;

    public FsyncSchedule Fsync { get; set; } = FsyncSchedule.SyncEach;

    public IReadOnlyList<string> Packs => [.. Disk.List(Root + "/packs").Order(StringComparer.Ordinal)];

    public LogEngine Open() => new EngineOpener(
        new LogOptions
        {
            Directory = Directory,
            Fsync = Fsync,
            JournalFileBytes = FileBytes,
            JournalFilesMax = FilesMax,
            RetentionInterval = EngineOpener.RetentionIntervalMin,
            BackgroundBytesPerSecond = BytesPerSecond,
            Merging = Merging,
            Keeping = Keeping,
            Level = Level,
            Time = Time,
            Logging = Log,
        },
        Files,
        TestStore.CreateStoreIdentity).Open();

    public async Task<(LogEngine Engine, PartitionLog Log)> OpenLogAsync()
    {
        LogEngine engine = Open();
        return (engine, (await engine.CreateTopicAsync(TestStore.Topic).Soon()).Partitions[0]);
    }

    /// <summary>
    /// Looks until it is so; by the clock, since the engine's threads get their turn when the machine has time, which looking all the time
    /// would take from them.
    /// </summary>
    public static async Task UntilAsync(Func<bool> isSo, string what)
    {
        long started = Stopwatch.GetTimestamp();
        using PeriodicTimer looks = new(TimeSpan.FromMilliseconds(1));
        while (!isSo())
        {
            Stopwatch.GetElapsedTime(started).ShouldBeLessThan(TestStore.Patience, what);
            _ = await looks.WaitForNextTickAsync();
        }
    }

    /// <summary>A log that remembers its lines.</summary>
    internal sealed class MessageLog : ILoggerFactory, ILogger
    {
        public ConcurrentQueue<(int Id, string Text)> Events { get; } = new();

        public IEnumerable<string> Lines => Events.Select(logged => logged.Text);

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Events.Enqueue((eventId.Id, formatter(state, exception)));

        public void Dispose()
        {
        }
    }
}
