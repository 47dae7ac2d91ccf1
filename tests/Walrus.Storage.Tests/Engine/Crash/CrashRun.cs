using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Packing;
using Walrus.Storage.Packing.Merging;
using Walrus.Storage.Packs;
using Walrus.Testing;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Engine.Crash;

/// <summary>
/// One seed: a few rounds of opening (sometimes interrupted), checking, working, and losing power, process or nothing at a drawn moment.
/// The seed decides all that is asked for; the engine's threads are real, so which call meets the power cut may differ between runs.
/// </summary>
internal sealed class CrashRun
{
    private const string Root = "/store";
    private const int TraceShown = 150;
    private readonly List<string> _trace = [];
    private readonly Random _random;
    private readonly StoreModel _model = new();
    private readonly LendingWorkers? _workers;
    private SimFileSystem _disk;

    public CrashRun(int seed)
    {
        _random = new Random(seed);
        _workers = seed % 3 == 0 ? new LendingWorkers() : null;
        _disk = new SimFileSystem(_random.Next(3) == 0 ? 4096 : 512) { LinksFlush = seed % 2 != 0 };
    }

    private enum Ending
    {
        PowerCut,
        Kill,
        Close,
    }

    /// <summary>Holes punched and packs deleted in the run: what shows that something was let go at all.</summary>
    public (int Holes, int PacksGone) LetGo
    {
        get
        {
            lock (_trace)
            {
                return (_trace.Count(line => line.StartsWith("punch", StringComparison.Ordinal)),
                    _trace.Count(line => line.StartsWith("delete pack-", StringComparison.Ordinal)));
            }
        }
    }

    /// <summary>How often a journal file was found kept as history, over all rounds.</summary>
    public int FilesKept { get; private set; }

    /// <summary>How many journal files were retained in the rounds that flushed each append.</summary>
    public int FilesKeptWithSyncEach { get; private set; }

    /// <summary>How often the power went inside of an opening, over the whole run.</summary>
    public int InterruptedOpenings { get; private set; }

    public async Task RunAsync()
    {
        try
        {
            await RunRoundsAsync();
        }
        catch (Exception fault)
        {
            throw new InvalidOperationException(
                $"{fault.Message}\n{string.Join('\n', _trace.TakeLast(TraceShown))}\n{StoreDump.Describe(_disk, Root)}", fault);
        }
    }

    private async Task RunRoundsAsync()
    {
        Ending last = Ending.PowerCut;
        int rounds = _random.Next(2, 6);
        for (int round = 0; round < rounds; round++)
        {
            await InterruptOpeningsAsync();
            last = await WorkRoundAsync(last);
        }

        // Interrupted openings must not lose what a killed process left behind either: the last check follows one more of each.
        await InterruptOpeningsAsync();
        var calm = new PowerCutFileSystem(_disk, new Random(0), _trace);
        LogEngine engine = Opener(calm, Options()).Open();
        _model.Verify(engine, isPowerCut: last == Ending.PowerCut || InterruptedOpenings > 0);
        await engine.DisposeAsync().Soon();
        engine.Failure.ShouldBeNull();
        _disk.OpenFiles.ShouldBe(0, "a closed engine leaves no file open");
        await using LogEngine again = Opener(calm, Options()).Open();
        again.Recovery.PacksDeleted.ShouldBe(0, "an opened and closed store holds packs that its journal does not name");
    }

    private EngineOpener Opener(PowerCutFileSystem power, LogOptions options) =>
        new(options, power, EngineOpener.CreateStoreIdentity, _workers);

    private LogOptions Options() => new()
    {
        Directory = Root,
        Consistency = ConsistencyMode.AtMostOnce,
        Fsync = _random.Next(4) switch
        {
            0 => FsyncSchedule.NoFsync,
            1 => FsyncSchedule.Every(TimeSpan.FromMilliseconds(10)),
            _ => FsyncSchedule.SyncEach,
        },
        JournalFileBytes = 64 * 1024 + (4096 * _random.Next(9)),
        JournalFilesMax = _random.Next(2, 5),
        PackCompression = _random.Next(3) switch
        {
            0 => PackCompression.None,
            1 => PackCompression.Of(PackCodec.Gzip),
            _ => PackCompression.Auto,
        },
        RetentionInterval = EngineOpener.RetentionIntervalMin,
        Keeping = _random.Next(3) == 0
            ? new ArchiveThresholds()
            : new ArchiveThresholds(StretchBytesMin: _random.Next(1, 4_096), BatchBytesMin: 1)
            {
                LateStretchBytesMin = _random.Next(1, 1_024),
                LivePercentMin = _random.Next(60),
                BulkFileBytesMin = 0,
                BulkBytesPerSecondMin = 0,
                BulkFlushBytesMin = _random.Next(8_192),
            },
        UnpacedBytesMax = _random.Next(2) == 0 ? FsyncSchedule.UnflushedBytesMax : _random.Next(1_024, 65_536),
        Merging = new MergeThresholds(PacksMin: _random.Next(2, 4), HoleBytesMin: _random.Next(1, 8_192)),
        Time = new ManualTime(),
    };

    /// <summary>Opens and loses power on the way, or just after, up to three times in a row.</summary>
    private async Task InterruptOpeningsAsync()
    {
        while (_random.Next(3) == 0)
        {
            var power = new PowerCutFileSystem(_disk, new Random(_random.Next()), _trace);
            power.CutIn(_random.Next(1, 120));
            InterruptedOpenings++;
            try
            {
                LogEngine engine = Opener(power, Options()).Open();
                if (_random.Next(2) == 0)
                {
                    await engine.FlushAsync().Soon();
                }

                power.CutNow();
                await engine.DisposeAsync().Soon();
            }
            catch (StorageException fault) when (fault is not (StoreCorruptException or NotAStoreException) && power.IsOff)
            {
                // The power went while it opened.
            }

            _trace.Add("-- crash while opening");
            _disk = _disk.Crash(new Random(_random.Next()));
        }
    }

    private async Task<Ending> WorkRoundAsync(Ending before)
    {
        var power = new PowerCutFileSystem(_disk, new Random(_random.Next()), _trace);
        LogOptions options = Options();
        LogEngine engine = Opener(power, options).Open();
        HashSet<string> packsBefore = [.. _disk.List($"{Root}/packs")];
        if (before == Ending.Close && InterruptedOpenings == 0)
        {
            engine.Recovery.PacksDeleted.ShouldBe(0, "a closed store holds packs that its journal does not name");
        }

        _model.Verify(engine, isPowerCut: before == Ending.PowerCut || InterruptedOpenings > 0);
        InterruptedOpenings = 0;

        var ending = (Ending)_random.Next(5) switch
        {
            Ending.Kill => Ending.Kill,
            Ending.Close => Ending.Close,
            _ => Ending.PowerCut,
        };
        var work = new CrashWork(engine, _model, _random, options, power);
        if (ending == Ending.PowerCut)
        {
            power.CutIn(_random.Next(1, _random.Next(2) == 0 ? 60 : 700));
        }

        await work.RunAsync(steps: _random.Next(5, 120));
        switch (ending)
        {
            case Ending.Kill:
                // Acknowledged before the process ends; what is answered later tells nothing about this disk.
                work.Collect();
                SimFileSystem left = _disk.Kill();
                await engine.DisposeAsync().Soon();
                _disk = left;
                break;
            case Ending.Close:
                await work.FinishAsync();
                await engine.DisposeAsync().Soon();
                engine.Failure.ShouldBeNull();
                _model.EverythingIsDurable();
                _disk.OpenFiles.ShouldBe(0, "a closed engine leaves no file open");
                break;
            default:
                power.CutNow();
                await work.FinishAsync();
                await engine.DisposeAsync().Soon();
                _disk = _disk.Crash(new Random(_random.Next()));
                break;
        }

        _trace.Add($"-- {ending}");
        List<string> kept = FindKept();
        FilesKept += kept.Count;
        FilesKeptWithSyncEach += options.Fsync.IsEach ? kept.Except(packsBefore).Count() : 0;
        return ending;
    }

    private List<string> FindKept()
    {
        List<string> kept = [];
        byte[] block = new byte[PackHeader.Bytes];
        foreach (string name in _disk.List($"{Root}/packs"))
        {
            using IFile pack = _disk.Open($"{Root}/packs/{name}", FileOpening.ExistingReadOnly);
            _ = pack.Read(0, block);
            if (PackHeader.TryRead(block, out PackHeader header) == HeaderCheck.Good && header.RetainedFile is not null)
            {
                kept.Add(name);
            }
        }

        return kept;
    }
}
