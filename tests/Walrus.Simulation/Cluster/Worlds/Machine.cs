using Walrus.Storage.Files;
using Walrus.Testing.Disks;
using Walrus.Testing.Faults;

namespace Walrus.Simulation.Cluster;

/// <summary>What stays when a node's life ends: its disk, and what people know of it.</summary>
/// <param name="number">The node's id.</param>
/// <param name="canFail">Whether its disk is one that fails; calls to such a one are counted.</param>
internal sealed class Machine(int number, bool canFail)
{
    private static readonly FaultPlan Full = new(
        InjectedFault.DiskFull,
        1,
        Persistent: true,
        static call => call.Kind != IoKind.Write || !call.Path.Replace('\\', '/').Contains("/journal/", StringComparison.Ordinal));

    private FlushTap? _tap;
    private FaultFileSystem? _faults;
    private bool _hasFailed;

    public int Number => number;

    public SimFileSystem Disk { get; set; } = new();

    /// <summary>The least time that a round of the engine's threads takes.</summary>
    public TimeSpan DiskDelay { get; set; }

    public int Life { get; set; }

    public int PowerCuts { get; set; }

    /// <summary>How many disks it had before this one.</summary>
    public int DisksLost { get; private set; }

    /// <summary>Which of the node's stores the cluster counts this one as; null until it has let it in.</summary>
    public long? StoreNumber { get; set; } = 0;

    /// <summary>True while somebody starts it.</summary>
    public bool IsStarting { get; set; }

    /// <summary>Whether a bit of what it holds was turned; a new disk ends that.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>Whether there is no room for new files: what lies in the journal's is written all the same.</summary>
    public bool IsFull { get; private set; }

    /// <summary>Whether its disk has done something since this life began, or is doing it, that a node may end of.</summary>
    public bool HasTrouble => IsDamaged || IsFull || _hasFailed || _faults is { Failed.Count: > 0 };

    /// <summary>The disk for another life.</summary>
    public IFileSystem Mount()
    {
        _faults = canFail ? new FaultFileSystem(Disk) : null;
        _hasFailed = false;
        if (IsFull)
        {
            Fail(Full);
        }

        return _tap = new FlushTap(_faults is null ? Disk : _faults);
    }

    public void BeforeFlush(int flushes, Action? then) => _tap?.Before(flushes, then);

    /// <summary>One call to the disk fails, after so many others.</summary>
    public void FailOnce(InjectedFault fault, IoKind kind, int calls) =>
        Fail(new FaultPlan(fault, (_faults?.CallCount ?? 0) + 1 + calls, Persistent: false, call => call.Kind == kind));

    public void Fill()
    {
        IsFull = true;
        Fail(Full);
    }

    /// <summary>There is room again, and nothing fails any more.</summary>
    public void Heal()
    {
        IsFull = false;
        _faults?.Heal();
    }

    /// <summary>Everything is gone: an empty disk takes the place.</summary>
    public void ReplaceDisk()
    {
        Disk = new SimFileSystem();
        DisksLost++;
        StoreNumber = null;
        IsDamaged = false;
    }

    /// <summary>Another plan forgets what the one before has struck.</summary>
    private void Fail(FaultPlan plan)
    {
        _hasFailed |= _faults is { Failed.Count: > 0 };
        _faults?.Fail(plan);
    }
}
